package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The numbers of nodes that a job may have, where it has listed them: {@code --nodes=2,4}.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c, src/common/bitstring.c.
 */
public final class NodeCounts {
  /** The most nodes that a job with a list may ask for. */
  public static final int MOST = 16_383;

  private static final Pattern STEPS = Pattern.compile("([0-9]{1,9})-([0-9]{1,9}):([0-9]{1,9})");

  private final BitSet counts;

  private NodeCounts(BitSet counts) {
    this.counts = counts;
  }

  /** Those of a job; empty if any number between its least and its most will do. */
  public static Optional<NodeCounts> of(JobRequest request) {
    return request.nodeCounts() == null ? Optional.empty() : read(request.nodeCounts(), MOST);
  }

  /** Those that slurmctld saved. */
  public static NodeCounts of(BitString saved) {
    return new NodeCounts(saved.toBitSet().get(0, MOST + 1));
  }

  /**
   * Reads a list as slurmctld does, which passes over what is no digit, dash or comma.
   *
   * @param most no more than {@link #MOST}
   * @return empty if it names a number above {@code most}, or has steps that make no sense
   */
  public static Optional<NodeCounts> read(String text, int most) {
    BitSet counts = new BitSet();
    boolean sound =
        text.indexOf(':') < 0 ? addRanges(text, most, counts) : addSteps(text, most, counts);
    return sound ? Optional.of(new NodeCounts(counts)) : Optional.empty();
  }

  private static boolean addRanges(String text, int most, BitSet counts) {
    int first = -1;
    int number = 0;
    for (int at = 0; at <= text.length(); at++) {
      char next = at == text.length() ? ',' : text.charAt(at);
      if (next >= '0' && next <= '9') {
        number = number * 10 + (next - '0');
        if (number > most) {
          return false;
        }
      } else if (next == '-') {
        first = number;
        number = 0;
      } else if (next == ',') {
        if (at == 0) {
          break;
        }
        counts.set(first < 0 ? number : Math.min(first, number + 1), number + 1);
        first = -1;
        number = 0;
      }
    }
    return true;
  }

  /** Slurm's commands spell steps out. Where another client sends them, the end is left out. */
  private static boolean addSteps(String text, int most, BitSet counts) {
    Matcher steps = STEPS.matcher(text);
    if (!steps.matches()) {
      return false;
    }
    int first = Integer.parseInt(steps.group(1));
    int end = Integer.parseInt(steps.group(2));
    int step = Integer.parseInt(steps.group(3));
    if (end < first || step == 0) {
      return false;
    }
    for (int count = first; count < end; count += step) {
      if (count > most) {
        return false;
      }
      counts.set(count);
    }
    return true;
  }

  /** The largest that is no more than a limit; below 1 if there is none. */
  public int largestUpTo(long limit) {
    return counts.previousSetBit((int) Math.min(MOST, limit));
  }

  /** Those from one number to another, the smallest first. */
  public int[] between(int least, int most) {
    return counts.stream().filter(count -> count >= least && count <= most).toArray();
  }

  /** As slurmctld keeps them: it looks at each bit up to the job's most nodes. */
  public BitString bits(long maxNodes) {
    return BitString.of((int) Math.max(counts.length(), Math.min(MOST, maxNodes) + 1), counts);
  }

  /** The same of a job; null if it has no list. */
  public static BitString bits(JobRequest request) {
    return of(request).map(counts -> counts.bits(request.maxNodes())).orElse(null);
  }

  /** As a job keeps them: {@code 2,4-6}. */
  public String text() {
    return bits(0).ranges();
  }
}
