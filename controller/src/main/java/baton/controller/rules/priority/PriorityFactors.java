package baton.controller.rules.priority;

import baton.controller.model.Job;
import baton.protocol.type.Longs;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Encodes a job's factors for its record. It keeps bits, as the layout of a double would round. */
public final class PriorityFactors {

  private PriorityFactors() {}

  public static Longs encode(Multifactor.Factors factors) {
    return Longs.of(
        LongStream.concat(
                LongStream.of(factors.site(), factors.nice()),
                weighted(factors).mapToLong(Double::doubleToLongBits))
            .toArray());
  }

  /**
   * Whether the job's stored factors need replacing. They can change while the priority does not,
   * as at its lower bound. Fractions of a point are not worth a new version of the job.
   */
  public static boolean areStale(Job job, Multifactor.Factors current) {
    Multifactor.Factors last = of(job).orElse(null);
    if (last == null
        || last.priority() != current.priority()
        || last.nice() != current.nice()
        || last.tres().size() != current.tres().size()) {
      return true;
    }
    double[] before = weighted(last).toArray();
    double[] now = weighted(current).toArray();
    return IntStream.range(0, now.length).anyMatch(i -> Math.abs(now[i] - before[i]) >= 1);
  }

  private static DoubleStream weighted(Multifactor.Factors factors) {
    return DoubleStream.concat(
        DoubleStream.of(
            factors.age(),
            factors.association(),
            factors.fairShare(),
            factors.size(),
            factors.partition(),
            factors.qos()),
        factors.tres().stream().mapToDouble(Double::doubleValue));
  }

  /** Empty if the job has none, as before format 5. */
  static Optional<Multifactor.Factors> of(Job job) {
    Longs stored = job.priorityFactors();
    if (stored.size() == 0) {
      return Optional.empty();
    }
    double[] weighted = stored.stream().skip(2).mapToDouble(Double::longBitsToDouble).toArray();
    List<Double> tres = Arrays.stream(weighted).skip(6).boxed().toList();
    return Optional.of(
        new Multifactor.Factors(
            weighted[0],
            weighted[1],
            weighted[2],
            weighted[3],
            weighted[4],
            weighted[5],
            tres,
            stored.get(0),
            stored.get(1),
            true));
  }
}
