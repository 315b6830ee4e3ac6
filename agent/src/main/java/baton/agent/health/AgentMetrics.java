package baton.agent.health;

import baton.controller.model.machine.MachineCheck;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The agent's /metrics page. Thread-safe. */
public final class AgentMetrics {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge checks =
      MultiGauge.builder("baton.agent.check")
          .description("Health check state: 0 good, 1 warning, 2 failed")
          .register(registry);
  private final AtomicLong reported = new AtomicLong();
  private final AtomicLong unreachable = new AtomicLong();

  public AgentMetrics() {
    registry.gauge("baton.agent.reported.seconds", reported);
    registry.gauge("baton.agent.mesh.unreachable", unreachable);
  }

  /** After a round. */
  public void told(List<MachineCheck> found, int silentMachines) {
    checks.register(
        found.stream()
            .map(check -> MultiGauge.Row.of(Tags.of("check", check.name()), check.state().value()))
            .toList(),
        true);
    unreachable.set(silentMachines);
  }

  /** A controller has answered, at a time in epoch seconds. */
  public void reported(long seconds) {
    reported.set(seconds);
  }

  public String text() {
    return registry.scrape();
  }
}
