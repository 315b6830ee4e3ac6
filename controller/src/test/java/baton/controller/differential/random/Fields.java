package baton.controller.differential.random;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a client's output into lines of the form {@code RECORD: Key=value}. A listed difference in
 * one field then hides no other field of the same line.
 */
final class Fields {
  private static final Pattern HEADER = Pattern.compile("[A-Z][^|=]*(\\|[^|=]+)+");
  private static final String KEY = "[A-Za-z][\\w:/\\[\\]]*=";
  private static final Pattern NAME = Pattern.compile("\\S*: [^= ]+=");
  private static final Pattern PAIRS = Pattern.compile("\\s*" + KEY + ".*");
  private static final Pattern BETWEEN_PAIRS = Pattern.compile(" +(?=" + KEY + ")");

  /** A row in differences.md for 2 against 2-2 would also accept 2 against 3. */
  private static final Pattern SINGLE_NODE_COUNT = Pattern.compile("^(NumNodes=(\\d+))-\\2$");

  /** A row for the predictions of a pending job must not accept the times of a running one. */
  private static final Pattern PREDICTED = Pattern.compile("(Start|End)Time=");

  private static final Pattern JOB_STATE = Pattern.compile("([{j]\\S*): (?:STATE|JobState)=(\\w+)");

  private Fields() {}

  /** Understands tables with bars and a header, and scontrol's records. Other lines stay. */
  static List<String> of(List<String> lines) {
    return headerOf(lines).isEmpty() ? ofRecords(lines) : ofTable(lines);
  }

  /** The line that {@link #of} takes for a header, without its padding; empty if there is none. */
  static List<String> headerOf(List<String> lines) {
    String first = lines.get(0);
    return HEADER.matcher(first).matches()
        ? List.of(first.strip().replaceAll(" *\\| *", "|"))
        : List.of();
  }

  static String recordOf(String field) {
    return field.split(": ", 2)[0];
  }

  /** A field's record and key. A message has only its prefix, such as {@code stderr}. */
  static String nameOf(String field) {
    Matcher name = NAME.matcher(field);
    return name.lookingAt() ? name.group() : recordOf(field);
  }

  /** The states that squeue or scontrol shows in these fields, by job. */
  static Map<String, String> jobStates(List<String> fields) {
    Map<String, String> states = new HashMap<>();
    for (String field : fields) {
      Matcher state = JOB_STATE.matcher(field);
      if (state.matches()) {
        states.put(state.group(1), state.group(2));
      }
    }
    return states;
  }

  private static List<String> ofTable(List<String> lines) {
    String[] keys = lines.get(0).split("\\|", -1);
    List<String> fields = new ArrayList<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] cells = line.split("\\|", keys.length);
      if (cells.length < keys.length) {
        fields.add(line);
        continue;
      }
      for (int i = 1; i < keys.length; i++) {
        fields.add(cells[0].strip() + ": " + keys[i].strip() + "=" + cells[i].strip());
      }
    }
    return fields;
  }

  private static List<String> ofRecords(List<String> lines) {
    List<String> fields = new ArrayList<>();
    String record = "";
    boolean isPending = false;
    for (String line : lines) {
      if (!PAIRS.matcher(line).matches()) {
        fields.add(line);
        continue;
      }
      String[] pairs = BETWEEN_PAIRS.split(line.strip(), -1);
      if (!Character.isWhitespace(line.charAt(0))) {
        record = pairs[0].split("=", 2)[1];
        isPending = false;
      }
      for (String pair : pairs) {
        isPending |= pair.equals("JobState=PENDING");
        String prefix = isPending && PREDICTED.matcher(pair).lookingAt() ? "Expected" : "";
        fields.add(record + ": " + prefix + SINGLE_NODE_COUNT.matcher(pair).replaceFirst("$1"));
      }
    }
    return fields;
  }
}
