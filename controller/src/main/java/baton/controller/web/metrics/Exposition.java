package baton.controller.web.metrics;

import java.util.LinkedHashMap;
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

  void counter(String name, Labels labels, double value) {
    sample("counter", name, labels).append(value).append('\n');
  }

  /** Writes a sample up to its value. */
  private StringBuilder sample(String type, String name, Labels labels) {
    StringBuilder lines = metrics.get(name);
    if (lines == null) {
      lines = new StringBuilder("# TYPE " + prefix + name + " " + type + "\n");
      metrics.put(name, lines);
    }
    lines.append(prefix).append(name);
    if (!labels.text().isEmpty()) {
      lines.append('{').append(labels.text()).append('}');
    }
    return lines.append(' ');
  }

  String text() {
    return String.join("", metrics.values());
  }
}
