package baton.shadow;

import baton.shadow.compare.Classification;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.Decisions.Decision;
import baton.shadow.compare.Decisions.Group;
import baton.shadow.compare.Decisions.Kind;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.Totals;
import baton.shadow.compare.UserImpact;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** What a report says to people, and in which order. {@link ReportPage} renders it. */
final class ReportLayout {
  private static final int MOST_SHOWN = 20;

  /** Waits of fewer jobs are shown without a margin. */
  private static final int ENOUGH_JOBS = 10;

  private final List<Block> blocks = new ArrayList<>();

  /** A part of the page. Its texts may hold anything that users typed. */
  sealed interface Block {}

  record Heading(String text) implements Block {}

  record Paragraph(String text) implements Block {}

  /** A title with lines below it. */
  record Item(String title, List<String> lines) implements Block {}

  /** The first row names the columns. */
  record Table(List<List<String>> rows) implements Block {}

  private ReportLayout() {}

  /** All that follows the sentence about readiness. */
  static List<Block> of(Report report) {
    ReportLayout layout = new ReportLayout();
    layout.say("cluster " + report.cluster() + ", Slurm " + report.release());
    layout.say("from " + second(report.since()) + " to " + second(report.at()));
    layout.say("unexplained differences: " + report.unexplained());
    layout.say("never compared: requests for job steps, sbcast, sattach and scrun");
    layout.say("never applied here: the rules of job_submit.lua");
    layout.settings(report.ignoredSettings());
    if (!report.problems().isEmpty()) {
      layout.blocks.add(new Heading("Problems with what slurmctld saved"));
      report.problems().forEach(layout::say);
    }
    layout.unexplained(report.findings(Classification.UNEXPLAINED));
    layout.decisions(report.decisions());
    layout.explained(report.findings(Classification.EXPLAINED));
    layout.extent(report);
    return layout.blocks;
  }

  /** The decisions alone. */
  static List<Block> of(Decisions decisions) {
    ReportLayout layout = new ReportLayout();
    layout.decisions(decisions);
    return layout.blocks;
  }

  private void say(String text) {
    blocks.add(new Paragraph(text));
  }

  private void settings(List<IgnoredSetting> settings) {
    if (settings.isEmpty()) {
      return;
    }
    blocks.add(new Heading("Not compared: Baton would ignore these settings"));
    for (IgnoredSetting one : settings) {
      String advice =
          one.refusesTakeover()
              ? "A takeover is refused; baton preflight says what to do."
              : one.accepted() ? "Accepted by the administrator." : acceptance(one.key());
      blocks.add(new Item(one.place(), List.of(one.effect(), advice)));
    }
  }

  private static String acceptance(String name) {
    String word = name.matches("[\\w.]+") ? name : "'" + name + "'";
    return "If it does not matter here: baton shadow --accept " + word + " --data DIR";
  }

  private void unexplained(List<DifferenceGroup> findings) {
    UserImpact section = null;
    for (DifferenceGroup finding : findings) {
      if (finding.meaning() != section) {
        section = finding.meaning();
        blocks.add(new Heading("Unexplained: " + section.text()));
      }
      blocks.add(item(finding, acceptance(finding.field())));
    }
  }

  private void explained(List<DifferenceGroup> findings) {
    if (!findings.isEmpty()) {
      blocks.add(new Heading("Explained differences, which do not block a migration"));
      findings.forEach(finding -> blocks.add(item(finding, "Why: " + finding.reason())));
    }
  }

  private static Item item(DifferenceGroup finding, String last) {
    List<String> lines = new ArrayList<>();
    if (!finding.command().isEmpty()) {
      lines.add("Example:   " + finding.command());
    }
    if (!(finding.ours() + finding.theirs()).isEmpty()) {
      lines.add("slurmctld: " + ShownValue.of(finding.field(), finding.theirs()));
      lines.add("Baton:     " + ShownValue.of(finding.field(), finding.ours()));
    }
    lines.add(last);
    String where =
        finding.question().equals(DifferenceGroup.PLAN) ? "" : ", client " + finding.release();
    return new Item(
        finding.field()
            + " in "
            + Readiness.counted(finding.records(), "record")
            + where
            + ", last at "
            + second(finding.last()),
        lines);
  }

  private void decisions(Decisions decisions) {
    blocks.add(new Heading("When and where jobs start"));
    say(
        decisions.all().started()
            + " jobs started; Baton would have started "
            + decisions.earlier()
            + " earlier, "
            + decisions.later()
            + " later, "
            + decisions.elsewhere()
            + " on other nodes.");
    Totals all = decisions.all();
    if (all.started() > 0 && all.unmatched() > 0) {
      say(
          "Their mean wait was %s, and would be %s with Baton. The table has %d more, which either slurmctld or Baton has not started yet."
              .formatted(
                  time((double) all.waitedSeconds() / all.started()),
                  time((double) all.wouldHaveWaitedSeconds() / all.started()),
                  all.unmatched()));
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            "",
            "jobs",
            "mean wait",
            "with Baton",
            "margin",
            "same order",
            "CPUs in use",
            "with Baton"));
    rows.add(row("all", all, decisions));
    for (Kind kind : Kind.values()) {
      decisions.groups().stream()
          .filter(group -> group.kind() == kind)
          .sorted(Comparator.comparingLong((Group group) -> -group.totals().jobs()))
          .limit(MOST_SHOWN)
          .map(group ->
              row(
                  kind.name().toLowerCase(Locale.ROOT) + " " + group.name(),
                  group.totals(),
                  decisions))
          .forEach(rows::add);
    }
    blocks.add(new Table(rows));
    say("Where a job has not started yet, its wait so far is counted.");
    say("Mean waits that differ by less than the margin may differ by chance.");
  }

  private static List<String> row(String name, Totals totals, Decisions decisions) {
    boolean any = totals.jobs() > 0;
    return List.of(
        name,
        Long.toString(totals.jobs()),
        any ? time(totals.meanWait()) : "-",
        any ? time(totals.meanWouldHaveWaited()) : "-",
        totals.jobs() >= ENOUGH_JOBS ? time(decisions.marginSeconds(totals)) : "too few",
        totals.sameOrder() + totals.otherOrder() > 0 ? totals.inTheSameOrder() + " %" : "-",
        decisions.percentOfCpus(totals.cpuSeconds()) + " %",
        decisions.percentOfCpus(totals.wouldHaveCpuSeconds()) + " %");
  }

  /** The last jobs that both have started. */
  static Table latest(Decisions decisions) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("job", "could start", "slurmctld", "on", "Baton", "on"));
    List<Decision> latest = decisions.latest();
    for (Decision one : latest.subList(Math.max(0, latest.size() - MOST_SHOWN), latest.size())) {
      rows.add(
          List.of(
              one.job(),
              second(one.eligible()),
              second(one.start()),
              one.nodes(),
              second(one.wouldStart()),
              one.wouldNodes()));
    }
    return new Table(rows);
  }

  private void extent(Report report) {
    Report.Load load = report.load();
    blocks.add(new Heading("What was compared"));
    say("state: " + counts(report.state()));
    say("answers to clients: " + counts(report.answers()));
    say(
        report.dropped()
            + " answers were not compared, because a queue was full or no saved state matched.");
    say(
        "slurmctld was asked "
            + load.questions()
            + " times, which took "
            + load.waitedMillis()
            + " ms; "
            + load.unanswered()
            + " were not answered.");
    say(
        "The shadow takes "
            + report.memory().usedMiB()
            + " MiB of memory. Its limit is "
            + report.memory().mostMiB()
            + " MiB.");
  }

  private static String counts(Comparison comparison) {
    return comparison.unexplained()
        + " unexplained, "
        + comparison.explained()
        + " explained; "
        + comparison.answers()
        + " answers with "
        + comparison.records()
        + " records compared, of which "
        + comparison.moving()
        + " changed meanwhile and do not count";
  }

  private static String second(Instant moment) {
    return moment.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** A length of time in the units in which people think of it. */
  static String time(double seconds) {
    Duration time = Duration.ofSeconds(Math.round(seconds));
    if (time.toHours() > 0) {
      return time.toHours() + " h " + time.toMinutesPart() + " min";
    }
    return (time.toMinutes() > 0 ? time.toMinutes() + " min " : "") + time.toSecondsPart() + " s";
  }
}
