package baton.controller.rules.accounting;

import baton.controller.model.StepUsage;
import baton.controller.model.resource.Counts;
import baton.protocol.message.JobAccounting;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.stream.Stream;

/**
 * What steps used, as slurmstepd measures it on each node.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/slurm_jobacct_gather.c.
 */
public final class StepUsages {
  private static final long MICROS = 1_000_000;

  private StepUsages() {}

  /** As a node told it; null if it told nothing. */
  public static StepUsage of(JobAccounting told) {
    if (told == null || !told.present()) {
      return null;
    }
    return StepUsage.builder()
        .userCpuMicros(told.userCpuSeconds() * MICROS + told.userCpuMicros())
        .systemCpuMicros(told.systemCpuSeconds() * MICROS + told.systemCpuMicros())
        .averageCpuFrequencyKhz(told.averageCpuFrequencyKhz())
        .consumedJoules(told.consumedJoules())
        .tresIds(told.tresIds())
        .inMax(told.inMax())
        .inMaxNodeIds(told.inMaxNodeIds())
        .inMaxTaskIds(told.inMaxTaskIds())
        .inMin(told.inMin())
        .inMinNodeIds(told.inMinNodeIds())
        .inMinTaskIds(told.inMinTaskIds())
        .inTotal(told.inTotal())
        .outMax(told.outMax())
        .outMaxNodeIds(told.outMaxNodeIds())
        .outMaxTaskIds(told.outMaxTaskIds())
        .outMin(told.outMin())
        .outMinNodeIds(told.outMinNodeIds())
        .outMinTaskIds(told.outMinTaskIds())
        .outTotal(told.outTotal())
        .build();
  }

  /** As slurmdbd is told it, and as slurmctld saves it. */
  public static JobAccounting told(StepUsage usage) {
    if (usage == null || !isWhole(usage)) {
      return JobAccounting.DEFAULT;
    }
    return JobAccounting.builder()
        .present(true)
        .userCpuSeconds(usage.userCpuMicros() / MICROS)
        .userCpuMicros(usage.userCpuMicros() % MICROS)
        .systemCpuSeconds(usage.systemCpuMicros() / MICROS)
        .systemCpuMicros(usage.systemCpuMicros() % MICROS)
        .averageCpuFrequencyKhz(usage.averageCpuFrequencyKhz())
        .consumedJoules(usage.consumedJoules())
        .tresIds(usage.tresIds())
        .inMax(usage.inMax())
        .inMaxNodeIds(usage.inMaxNodeIds())
        .inMaxTaskIds(usage.inMaxTaskIds())
        .inMin(usage.inMin())
        .inMinNodeIds(usage.inMinNodeIds())
        .inMinTaskIds(usage.inMinTaskIds())
        .inTotal(usage.inTotal())
        .outMax(usage.outMax())
        .outMaxNodeIds(usage.outMaxNodeIds())
        .outMaxTaskIds(usage.outMaxTaskIds())
        .outMin(usage.outMin())
        .outMinNodeIds(usage.outMinNodeIds())
        .outMinTaskIds(usage.outMinTaskIds())
        .outTotal(usage.outTotal())
        .build();
  }

  /** Whether there is an amount for each resource; what else a node told has no words. */
  private static boolean isWhole(StepUsage usage) {
    int places = usage.tresIds().size();
    return usage.userCpuMicros() >= 0
        && usage.systemCpuMicros() >= 0
        && Stream.of(
                usage.inMax(),
                usage.inMaxNodeIds(),
                usage.inMaxTaskIds(),
                usage.inMin(),
                usage.inMinNodeIds(),
                usage.inMinTaskIds(),
                usage.inTotal(),
                usage.outMax(),
                usage.outMaxNodeIds(),
                usage.outMaxTaskIds(),
                usage.outMin(),
                usage.outMinNodeIds(),
                usage.outMinTaskIds(),
                usage.outTotal())
            .allMatch(amounts -> amounts.size() == places);
  }

  /** What both used together; null if neither told anything. */
  public static StepUsage plus(StepUsage one, StepUsage other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    if (!one.tresIds().equals(other.tresIds())) {
      return one; // the list of TRES changed meanwhile: amounts have no common place
    }
    Extreme inMax = new Extreme(1, one.inMax(), other.inMax());
    Extreme inMin = new Extreme(-1, one.inMin(), other.inMin());
    Extreme outMax = new Extreme(1, one.outMax(), other.outMax());
    Extreme outMin = new Extreme(-1, one.outMin(), other.outMin());
    return one.toBuilder()
        .userCpuMicros(one.userCpuMicros() + other.userCpuMicros())
        .systemCpuMicros(one.systemCpuMicros() + other.systemCpuMicros())
        .averageCpuFrequencyKhz(
            Counts.kept(one.averageCpuFrequencyKhz() + other.averageCpuFrequencyKhz()))
        .consumedJoules(joules(one.consumedJoules(), other.consumedJoules()))
        .inMax(inMax.of(one.inMax(), other.inMax()))
        .inMaxNodeIds(inMax.of(one.inMaxNodeIds(), other.inMaxNodeIds()))
        .inMaxTaskIds(inMax.of(one.inMaxTaskIds(), other.inMaxTaskIds()))
        .inMin(inMin.of(one.inMin(), other.inMin()))
        .inMinNodeIds(inMin.of(one.inMinNodeIds(), other.inMinNodeIds()))
        .inMinTaskIds(inMin.of(one.inMinTaskIds(), other.inMinTaskIds()))
        .inTotal(sum(one.inTotal(), other.inTotal()))
        .outMax(outMax.of(one.outMax(), other.outMax()))
        .outMaxNodeIds(outMax.of(one.outMaxNodeIds(), other.outMaxNodeIds()))
        .outMaxTaskIds(outMax.of(one.outMaxTaskIds(), other.outMaxTaskIds()))
        .outMin(outMin.of(one.outMin(), other.outMin()))
        .outMinNodeIds(outMin.of(one.outMinNodeIds(), other.outMinNodeIds()))
        .outMinTaskIds(outMin.of(one.outMinTaskIds(), other.outMinTaskIds()))
        .outTotal(sum(one.outTotal(), other.outTotal()))
        .build();
  }

  /** What a job has consumed with what one of its steps has; NO_VAL64 where nothing is known. */
  public static long joules(long known, long more) {
    if (known == NoVal.NO_VAL64 || more == NoVal.NO_VAL64) {
      return known == NoVal.NO_VAL64 ? more : known;
    }
    return known + more;
  }

  private static Longs sum(Longs one, Longs other) {
    long[] sum = new long[one.size()];
    for (int i = 0; i < sum.length; i++) {
      long more = at(other, i);
      boolean unknown = one.get(i) == NoVal.INFINITE64 || more == NoVal.INFINITE64;
      sum[i] = unknown ? (one.get(i) == NoVal.INFINITE64 ? more : one.get(i)) : one.get(i) + more;
    }
    return Longs.owning(sum);
  }

  private static long at(Longs values, int place) {
    return place < values.size() ? values.get(place) : NoVal.INFINITE64;
  }

  /** For each resource whose value is the higher one, or the lower one: who has it goes with it. */
  private static final class Extreme {
    private final BitSet isOther = new BitSet();

    Extreme(int sign, Longs one, Longs other) {
      for (int i = 0; i < one.size(); i++) {
        long mine = one.get(i);
        long its = at(other, i);
        isOther.set(
            i,
            its != NoVal.INFINITE64
                && (mine == NoVal.INFINITE64 || Integer.signum(Long.compare(its, mine)) == sign));
      }
    }

    Longs of(Longs one, Longs other) {
      long[] taken = new long[one.size()];
      for (int i = 0; i < taken.length; i++) {
        taken[i] = isOther.get(i) ? at(other, i) : one.get(i);
      }
      return Longs.owning(taken);
    }
  }
}
