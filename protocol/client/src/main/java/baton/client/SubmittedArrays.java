package baton.client;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arrays that this client has submitted lately. Slurm keeps no record of a task that is
 * cancelled while it waits, so only the submitter can miss it. Thread-safe.
 */
final class SubmittedArrays {
  private static final int MOST_ARRAYS = 10_000;

  /** Such as 3, 1-9 or 1-9:2. MaxArraySize has at most seven digits. */
  private static final Pattern RANGE =
      Pattern.compile("\\[?(\\d{1,7})(?:-(\\d{1,7})(?::([1-9]\\d{0,6}))?)?]?");

  private record Submitted(String indexes, Deadline firstForgotten) {}

  private final Map<JobId, Submitted> arrays = new LinkedHashMap<>();

  /**
   * @param indexes the value of --array
   * @param firstForgotten until then, the controller shows every task that has run
   */
  synchronized void add(JobId array, String indexes, Deadline firstForgotten) {
    arrays.put(array, new Submitted(indexes, firstForgotten));
    if (arrays.size() > MOST_ARRAYS) {
      arrays.remove(arrays.keySet().iterator().next());
    }
  }

  /** The tasks that the controller still shows unless they were cancelled; empty if not known. */
  synchronized BitSet dueTasks(JobId array) {
    Submitted submitted = arrays.get(array);
    return submitted == null || submitted.firstForgotten().hasPassed()
        ? new BitSet()
        : tasks(submitted.indexes());
  }

  private static BitSet tasks(String indexes) {
    BitSet tasks = new BitSet();
    for (String part : WireValues.list(indexes.replaceFirst("%.*", ""))) {
      Matcher range = RANGE.matcher(part);
      if (range.matches()) {
        int first = Integer.parseInt(range.group(1));
        int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
        int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
        for (int task = first; task <= last; task += step) {
          tasks.set(task);
        }
      }
    }
    return tasks;
  }
}
