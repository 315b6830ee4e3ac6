package baton.shadow;

import baton.controller.web.migration.ShadowFindings;
import baton.shadow.compare.Classification;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.Totals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads a shadow's report for a controller's migration cockpit, as {@code baton shadow --report}
 * does.
 *
 * @param directory the shadow's data directory
 */
public record CockpitReport(Path directory) implements ShadowFindings.Source {
  private static final int MOST_LISTED = 200;
  private static final int LONGEST_VALUE = 300;

  @Override
  public Optional<ShadowFindings> read() throws IOException {
    Optional<Report> saved = new ReportFile(directory).read();
    return saved.isEmpty()
        ? Optional.empty()
        : Optional.of(findings(new AcceptedDifferences(directory).in(saved.get())));
  }

  private static ShadowFindings findings(Report report) {
    List<DifferenceGroup> groups = new ArrayList<>(report.findings(Classification.UNEXPLAINED));
    groups.addAll(report.findings(Classification.EXPLAINED));
    Totals jobs = report.decisions().all();
    Readiness readiness = report.readiness();
    return new ShadowFindings(
        report.cluster(),
        readiness.stage().name().toLowerCase(Locale.ROOT),
        readiness.sentence(),
        report.since().getEpochSecond(),
        report.at().getEpochSecond(),
        new ShadowFindings.Compared(
            report.state().records(),
            report.answers().answers(),
            jobs.started(),
            report.decisions().observedSeconds(),
            Math.round(jobs.meanWait()),
            Math.round(jobs.meanWouldHaveWaited())),
        groups.size(),
        groups.stream().limit(MOST_LISTED).map(CockpitReport::difference).toList(),
        report.ignoredSettings().stream().map(CockpitReport::setting).toList(),
        report.problems().stream().limit(MOST_LISTED).toList());
  }

  private static ShadowFindings.Difference difference(DifferenceGroup group) {
    return new ShadowFindings.Difference(
        group.field(),
        group.meaning().text(),
        group.verdict() == Classification.UNEXPLAINED ? null : group.reason(),
        group.records(),
        shortened(group.theirs()),
        shortened(group.ours()),
        group.command(),
        group.last().getEpochSecond());
  }

  private static ShadowFindings.IgnoredSetting setting(IgnoredSetting one) {
    return new ShadowFindings.IgnoredSetting(one.key(), one.place(), one.effect(), one.accepted());
  }

  private static String shortened(String value) {
    return value.length() <= LONGEST_VALUE ? value : value.substring(0, LONGEST_VALUE) + "…";
  }
}
