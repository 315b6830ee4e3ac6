package baton.dist.watch;

import static baton.controller.rules.SafeText.printable;

import baton.controller.web.events.JobEvent;
import baton.controller.web.events.NodeEvent;
import baton.dist.client.ServerEvent;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import picocli.CommandLine.Help.Ansi;

/** Prints events as rows of a table that grows, or as lines of JSON. */
final class EventLines {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

  /** Widths are fixed, as later rows are not known. A longer text shifts only its own row. */
  private static final String ROW = "%-8s  %-12s  %s  %-10s  %-10s  %-18s  %s";

  private static final String STATE = "%-11s";

  private final PrintWriter out;
  private final boolean json;
  private final Ansi ansi;
  private final Supplier<Instant> clock;
  private boolean hasHeader;

  EventLines(PrintWriter out, boolean json, Ansi ansi, Supplier<Instant> clock) {
    this.out = out;
    this.json = json;
    this.ansi = ansi;
    this.clock = clock;
  }

  void job(JobEvent job, ServerEvent event) {
    if (json) {
      json(event);
      return;
    }
    List<String> details = new ArrayList<>();
    details.add(exit(job));
    details.add(job.nodes());
    details.add(job.reason());
    details.add(job.restarts() == 0 ? null : "restart " + job.restarts());
    row(
        job.id(),
        job.flags().isEmpty() ? job.state() : job.flags().get(0),
        job.user() == null ? Long.toString(job.uid()) : job.user(),
        job.partition(),
        job.name(),
        details);
  }

  /** Null until the job is final: a cancelled job has exit code 0 until its script has ended. */
  private static String exit(JobEvent job) {
    if (!job.isFinal() || job.exitCode() == null) {
      return null;
    }
    boolean signalled = job.signal() != null && job.signal() != 0;
    return signalled ? "signal " + job.signal() : "exit code " + job.exitCode();
  }

  void node(NodeEvent node, ServerEvent event) {
    if (json) {
      json(event);
      return;
    }
    List<String> details = new ArrayList<>(node.flags());
    details.add(node.reason());
    row(node.name(), node.state(), "", "", "", details);
  }

  void synced(ServerEvent event) {
    if (json) {
      json(event);
    } else {
      header();
    }
  }

  /** People read of it on standard error. A program must not depend on that wording. */
  void interrupted() {
    if (json) {
      out.print("{\"event\":\"interrupted\"}\n");
      out.flush();
    }
  }

  /** The data as it was sent, so that the keys of a newer controller pass through. */
  private void json(ServerEvent event) {
    out.print("{\"event\":\"" + event.name() + "\"," + event.data().substring(1) + "\n");
  }

  private void header() {
    if (!hasHeader) {
      String state = STATE.formatted("STATE");
      out.print(ROW.formatted("TIME", "ID", state, "USER", "PARTITION", "NAME", "DETAILS") + "\n");
    }
    hasHeader = true;
  }

  private void row(
      String id, String state, String user, String partition, String name, List<String> details) {
    header();
    String row =
        ROW.formatted(
            TIME.format(clock.get()),
            printable(id),
            coloured(state),
            printable(user),
            printable(partition),
            printable(name),
            printable(String.join(", ", details.stream().filter(Objects::nonNull).toList())));
    out.print(row.stripTrailing() + "\n");
  }

  private String coloured(String state) {
    Ansi.Style colour =
        switch (state) {
          case "COMPLETED", "IDLE" -> Ansi.Style.fg_green;
          case "RUNNING", "COMPLETING", "CONFIGURING", "MIXED", "ALLOCATED" -> Ansi.Style.fg_cyan;
          case "PENDING", "SUSPENDED", "STOPPED", "REQUEUE_HOLD" -> Ansi.Style.fg_yellow;
          default -> Ansi.Style.fg_red;
        };
    String text = STATE.formatted(printable(state));
    return ansi.enabled() ? colour.on() + text + colour.off() : text;
  }

  /** Returns false if the output is closed. */
  boolean flush() {
    return !out.checkError();
  }
}
