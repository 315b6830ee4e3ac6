package baton.controller.web.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes Prometheus' text format. Samples may come in any order. A Micrometer registry would keep a
 * meter for each of them, also after its user or node has gone.
 */
final class Exposition {
  private final String prefix;
  private final Map<String, StringBuilder> metrics = new LinkedHashMap<>();

  Exposition(String prefix) {
    this.prefix = prefix;
  }

  void gauge(String name, long value) {
    gauge(name, Labels.NONE, value);
  }

  void gauge(String name, Labels labels, long value) {
    sample("gauge", name, labels).append(value).append('\n');
  }

  void gauge(String name, Labels labels, double value) {
    sample("gauge", name, labels).append(value).append('\n');
  }

  /** Where an exporter has no series for 0, a dashboard may count the series. */
  void gaugeUnlessZero(String name, Labels labels, long value) {
    if (value != 0) {
      gauge(name, labels, value);
    }
  }

  <T> void gauges(List<Gauge<T>> table, Labels labels, T subject) {
    table.forEach(row -> gauge(row.name(), labels, row.value().applyAsLong(subject)));
  }

  /** One of a histogram's series: the suffix is _bucket, _sum or _count. */
  void histogram(String name, String suffix, Labels labels, double value) {
    sample("histogram", name, suffix, labels).append(value).append('\n');
  }

  void counter(String name, Labels labels, double value) {
    sample("counter", name, labels).append(value).append('\n');
  }

  private StringBuilder sample(String type, String name, Labels labels) {
    return sample(type, name, "", labels);
  }

  /** Writes a sample up to its value. */
  private StringBuilder sample(String type, String name, String suffix, Labels labels) {
    StringBuilder lines = metrics.get(name);
    if (lines == null) {
      lines = new StringBuilder("# TYPE " + prefix + name + " " + type + "\n");
      metrics.put(name, lines);
    }
    lines.append(prefix).append(name).append(suffix);
    if (!labels.text().isEmpty()) {
      lines.append('{').append(labels.text()).append('}');
    }
    return lines.append(' ');
  }

  String text() {
    return String.join("", metrics.values());
  }
}
