package baton.controller.explain;

import baton.controller.rules.SafeText;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** An explanation as text for a terminal. Control characters in names are replaced. */
public final class ExplanationText {
  private static final int WIDTH = 100;
  private static final String PLAIN = "";
  private static final String BOLD = "1";
  private static final String RED = "1;31";
  private static final String GREEN = "1;32";
  private static final String YELLOW = "1;33";
  private static final String CYAN = "36";

  private final DateTimeFormatter clock;
  private final boolean coloured;

  public ExplanationText(ZoneId zone, boolean coloured) {
    this.clock = DateTimeFormatter.ofPattern("EEE yyyy-MM-dd HH:mm", Locale.ENGLISH).withZone(zone);
    this.coloured = coloured;
  }

  public String of(Explanation job) {
    StringBuilder out = new StringBuilder();
    paragraph(out, 0, BOLD, job.summary());
    if (job.waitingHelps() == null) {
      return out.toString();
    }
    out.append("\nDoes waiting help?  ")
        .append(styled(colour(job.waitingHelps()), verdict(job.waitingHelps())))
        .append('\n');
    Explanation.ExpectedStart forecast = job.forecast();
    if (forecast != null && job.waitingHelps() != Outlook.NEVER) {
      String sure = forecast.start() == null ? "" : ", confidence " + forecast.confidence();
      line(out, 0, PLAIN, "Expected start:     " + time(forecast.start(), job) + sure);
      paragraph(out, 20, PLAIN, forecast.text());
    }
    heading(out, "What holds it", job.conditions());
    job.conditions().forEach(one -> condition(out, one));
    heading(out, "Place in the queue", job.queue());
    job.queue().forEach(one -> place(out, one));
    heading(
        out,
        job.waitingHelps() == Outlook.NEVER ? "What would start it" : "What would start it sooner",
        job.suggestions());
    for (Explanation.Suggestion one : job.suggestions()) {
      paragraph(out, 2, PLAIN, one.text() + " Expected start: " + time(one.start(), job) + ".");
      line(out, 4, CYAN, one.command());
    }
    return out.toString();
  }

  private void condition(StringBuilder out, Condition one) {
    String title =
        one.reason()
            + (one.component() == null ? "" : " of component " + one.component())
            + (one.partition() == null ? "" : " in partition " + one.partition());
    line(out, 2, colour(one.waitingHelps()), title);
    paragraph(out, 4, PLAIN, one.text());
    one.details().forEach(detail -> paragraph(out, 6, PLAIN, "- " + detail));
    // not wrapped, as it may end in a command
    line(out, 4, CYAN, "> " + one.remedy());
  }

  private void place(StringBuilder out, Explanation.Place place) {
    line(
        out,
        2,
        PLAIN,
        String.format(
            Locale.ROOT,
            "%,d of %,d in partition %s, with priority %d",
            place.position(),
            place.length(),
            place.partition(),
            place.priority()));
    Stream<String> rivals =
        place.ahead().stream()
            .map(one ->
                "job %s of %s: priority %d, %s, %s"
                    .formatted(
                        one.job(),
                        one.user(),
                        one.priority(),
                        Words.count(one.nodes(), "node"),
                        Words.count(one.cpus(), "CPU")));
    Words.some(rivals, place.position() - 1).forEach(rival -> line(out, 6, PLAIN, "- " + rival));
  }

  private String time(Long start, Explanation job) {
    if (start == null) {
      return "unknown";
    }
    Instant then = Instant.ofEpochSecond(start);
    return start <= job.time()
        ? "now"
        : clock.format(then) + " (" + Words.when(then, Instant.ofEpochSecond(job.time())) + ")";
  }

  private static String verdict(Outlook outlook) {
    return switch (outlook) {
      case YES -> "Yes.";
      case AS_USAGE_DECAYS -> "Only as recorded usage decays or is reset.";
      case WHEN_OTHERS_ACT -> "Only if somebody acts, or a node returns.";
      case NEVER -> "No. The job must be released or changed.";
    };
  }

  private static String colour(Outlook outlook) {
    return switch (outlook) {
      case YES -> GREEN;
      case AS_USAGE_DECAYS, WHEN_OTHERS_ACT -> YELLOW;
      case NEVER -> RED;
    };
  }

  private void heading(StringBuilder out, String title, List<?> entries) {
    if (!entries.isEmpty()) {
      line(out.append('\n'), 0, BOLD, title);
    }
  }

  private void paragraph(StringBuilder out, int indent, String style, String text) {
    String rest = text;
    while (rest.length() > WIDTH - indent && rest.lastIndexOf(' ', WIDTH - indent) > 1) {
      int gap = rest.lastIndexOf(' ', WIDTH - indent);
      line(out, indent, style, rest.substring(0, gap));
      rest = rest.substring(gap + 1);
    }
    line(out, indent, style, rest);
  }

  private void line(StringBuilder out, int indent, String style, String text) {
    out.append(" ".repeat(indent)).append(styled(style, text)).append('\n');
  }

  private String styled(String style, String text) {
    String safe = SafeText.printable(text);
    return coloured && !style.isEmpty() ? "\033[" + style + "m" + safe + "\033[0m" : safe;
  }
}
