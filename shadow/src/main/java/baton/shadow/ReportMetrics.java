package baton.shadow;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The figures of the last report, in Prometheus' text format. */
final class ReportMetrics {
  private static final String COMPARISON = "comparison";
  private static final String SCHEDULER = "scheduler";

  private static final int MIB = 1 << 20;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Supplier<Report> report;

  ReportMetrics(Supplier<Report> report) {
    this.report = report;
    unexplained("state", last -> last.state().unexplained());
    unexplained("answers", last -> last.answers().unexplained());
    counter("answers", Tags.of(COMPARISON, "state"), last -> last.state().answers());
    counter("answers", Tags.of(COMPARISON, "answers"), last -> last.answers().answers());
    counter(
        "wait.seconds",
        Tags.of(SCHEDULER, "slurmctld"),
        last -> last.decisions().all().waitedSeconds());
    counter(
        "wait.seconds",
        Tags.of(SCHEDULER, "baton"),
        last -> last.decisions().all().wouldHaveWaitedSeconds());
    counter("started", Tags.empty(), last -> last.decisions().all().started());
    Gauge.builder(
            "baton.shadow.memory.bytes",
            this,
            own -> own.report.get().memory().usedMiB() * (double) MIB)
        .register(registry);
    counter("dropped", Tags.empty(), Report::dropped);
    counter("questions", Tags.empty(), last -> last.load().questions());
    counter("questions.seconds", Tags.empty(), last -> last.load().waitedMillis() / 1000.0);
  }

  /** It may fall: a difference that is explained from now on counts no more. */
  private void unexplained(String comparison, ToDoubleFunction<Report> value) {
    Gauge.builder("baton.shadow.unexplained", this, own -> value.applyAsDouble(own.report.get()))
        .tag(COMPARISON, comparison)
        .register(registry);
  }

  private void counter(String name, Tags tags, ToDoubleFunction<Report> value) {
    FunctionCounter.builder(
            "baton.shadow." + name, this, own -> value.applyAsDouble(own.report.get()))
        .tags(tags)
        .register(registry);
  }

  /** The answer to one scrape. */
  String text() {
    return registry.scrape();
  }
}
