package baton.dist.top;

import baton.controller.explain.Condition;
import baton.controller.explain.Explanation;
import baton.controller.web.jobs.JobDetail;
import baton.controller.web.jobs.JobRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** A job's explanation and details, wrapped to the terminal's width. */
final class JobText {
  private static final int LABEL_WIDTH = 16;

  private final Viewport viewport;
  private final List<AttributedString> lines = new ArrayList<>();

  private JobText(Viewport viewport) {
    this.viewport = viewport;
  }

  static List<AttributedString> lines(Content.Job job, Viewport viewport) {
    JobText text = new JobText(viewport);
    job.explanation().ifPresent(text::explain);
    text.describe(job.detail().job());
    if (job.detail().submission() != null) {
      text.describe(job.detail().submission());
    }
    return text.lines;
  }

  /** Any other text. */
  static List<AttributedString> wrapped(String sentences, Viewport viewport) {
    JobText text = new JobText(viewport);
    sentences.lines().forEach(line -> text.wrap(AttributedString.EMPTY, line));
    return text.lines;
  }

  private void explain(Explanation explanation) {
    wrap(AttributedString.EMPTY, explanation.summary());
    for (Condition condition : orNone(explanation.conditions())) {
      lines.add(AttributedString.EMPTY);
      lines.add(Cells.text(title(condition), AttributedStyle.BOLD));
      wrap(Cells.text("  "), condition.text());
      orNone(condition.details()).forEach(detail -> wrap(Cells.text("  - "), detail));
      wrap(Cells.text("  "), condition.remedy());
    }
    lines.add(AttributedString.EMPTY);
    for (Explanation.Place place : orNone(explanation.queue())) {
      field(
          "Place in queue",
          place.position() + " of " + place.length() + " in " + place.partition());
    }
    if (explanation.forecast() != null) {
      field(
          "Expected start",
          joined(" ", time(explanation.forecast().start()), explanation.forecast().text()));
    }
    for (Explanation.Suggestion suggestion : orNone(explanation.suggestions())) {
      field("To start sooner", suggestion.text());
      field("", suggestion.command());
    }
  }

  private static String title(Condition condition) {
    return joined(" in ", condition.reason(), condition.partition(), condition.component());
  }

  private void describe(JobRow job) {
    field("Name", job.name());
    field("State", job.state() + (job.reason() == null ? "" : " (" + job.reason() + ")"));
    field("User", job.user());
    field("Account", job.account());
    field("Partition", job.partition());
    field("QOS", job.qos());
    field("Priority", Long.toString(job.priority()));
    field(
        "Size",
        joined(
            ", ",
            job.nodes() + (job.nodes() == 1 ? " node" : " nodes"),
            job.cpus() + (job.cpus() == 1 ? " CPU" : " CPUs"),
            job.memoryMib() == 0 ? null : Cells.memory(job.memoryMib()),
            job.gres()));
    field("Nodes", job.nodeList());
    field(
        "Time",
        Cells.duration(job.elapsedSeconds()) + " of " + Cells.limit(job.timeLimitSeconds()));
    field("Submitted", time(job.submitTime()));
    field("Start", time(job.startTime()));
    field("End", time(job.endTime()));
    if (job.exitCode() != null) {
      field("Exit code", job.exitCode() + ":" + Objects.requireNonNullElse(job.signal(), 0));
    }
  }

  private void describe(JobDetail.Submission submission) {
    field("Dependency", submission.dependency());
    field("Reservation", submission.reservation());
    field("Features", submission.features());
    field("Licenses", submission.licenses());
    field("Command", submission.command());
    field("Directory", submission.workDir());
    field("Output", submission.standardOutput());
    field("Errors", submission.standardError());
    field("Comment", submission.comment());
  }

  private String time(Long epochSeconds) {
    return Cells.time(epochSeconds, viewport.zone());
  }

  private void field(String label, String value) {
    wrap(Cells.fit(Cells.text(label, AttributedStyle.BOLD), LABEL_WIDTH), value);
  }

  /** Adds nothing for null. Further lines are indented as far as the lead reaches. */
  private void wrap(AttributedString lead, String text) {
    // Two columns hold any character, so each round takes at least one.
    int room = Math.max(2, viewport.columns() - lead.columnLength());
    AttributedString rest = Cells.text(text);
    AttributedString start = lead;
    while (rest.length() > 0) {
      int end = Math.max(1, rest.columnSubSequence(0, room).length());
      int space = end < rest.length() ? rest.toString().lastIndexOf(' ', end) : -1;
      lines.add(Cells.join(start, rest.subSequence(0, space > 0 ? space : end)));
      rest = rest.subSequence(space > 0 ? space + 1 : end, rest.length());
      start = Cells.text(" ".repeat(lead.columnLength()));
    }
  }

  private static String joined(String separator, String... parts) {
    return Stream.of(parts).filter(Objects::nonNull).collect(Collectors.joining(separator));
  }

  private static <T> List<T> orNone(List<T> list) {
    return list == null ? List.of() : list;
  }
}
