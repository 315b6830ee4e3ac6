package baton.shadow;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRoutes.Page;
import baton.protocol.type.Bytes;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The report over HTTP: {@code /} for people, {@code /api/v1/shadow} as JSON, {@code /metrics} for
 * Prometheus, {@code /healthz} (200 while the process answers).
 */
final class ShadowPages {
  private ShadowPages() {}

  /**
   * The pages by path.
   *
   * @param report the last one, as far as it is for all
   * @param file writes it as JSON
   */
  static Map<String, Page> of(Supplier<Report> report, ReportFile file) {
    ReportMetrics metrics = new ReportMetrics(report);
    return Map.of(
        "/",
        () -> HttpAnswer.html(ReportPage.html(report.get())),
        "/api/v1/shadow",
        () -> HttpAnswer.of("application/json", Bytes.of(file.text(report.get()))),
        "/metrics",
        () -> HttpAnswer.metrics(metrics.text()),
        "/healthz",
        () -> HttpAnswer.text("ok\n"));
  }
}
