package baton.shadow.compare;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * What a set of jobs got from each scheduler: all jobs, or those of one partition or user.
 *
 * @param started jobs that both have started; the waits are theirs
 * @param waitedSeconds the sum of their waits under slurmctld
 * @param wouldHaveWaitedSeconds the same under Baton
 * @param unmatched jobs that only one has started yet. They count for the means with what they have
 *     waited until now: otherwise a scheduler would look good for the jobs that it never starts.
 * @param unmatchedWaitedSeconds the sum of their waits under slurmctld
 * @param unmatchedWouldHaveWaitedSeconds the same under Baton
 * @param squaredDifferences the sum over all these jobs of the squared difference of the two waits
 * @param sameOrder pairs of jobs that waited together in a partition and started in the same order
 * @param otherOrder such pairs that Baton would have started the other way round
 * @param cpuSeconds CPU time allocated under slurmctld
 * @param wouldHaveCpuSeconds the same under Baton
 */
public record Totals(
    long started,
    long waitedSeconds,
    long wouldHaveWaitedSeconds,
    long unmatched,
    long unmatchedWaitedSeconds,
    long unmatchedWouldHaveWaitedSeconds,
    double squaredDifferences,
    long sameOrder,
    long otherOrder,
    long cpuSeconds,
    long wouldHaveCpuSeconds) {
  public static final Totals NONE = ofCpuSeconds(0, 0);

  /** Two means that differ by less than two standard errors may be the same. */
  private static final double ERRORS = 2;

  private static final int NOTICED_SECONDS = 5;
  private static final double NOTICED_SHARE = 0.1;
  private static final int MUCH_SECONDS = 60;
  private static final double MUCH_SHARE = 0.5;

  static Totals ofStart(long waited, long wouldHaveWaited, long sameOrder, long otherOrder) {
    double difference = wouldHaveWaited - waited;
    return new Totals(
        1, waited, wouldHaveWaited, 0, 0, 0, difference * difference, sameOrder, otherOrder, 0, 0);
  }

  static Totals ofUnmatched(long waited, long wouldHaveWaited) {
    double difference = wouldHaveWaited - waited;
    return new Totals(0, 0, 0, 1, waited, wouldHaveWaited, difference * difference, 0, 0, 0, 0);
  }

  static Totals ofCpuSeconds(long theirs, long ours) {
    return new Totals(0, 0, 0, 0, 0, 0, 0, 0, 0, theirs, ours);
  }

  Totals plus(Totals more) {
    return new Totals(
        started + more.started,
        waitedSeconds + more.waitedSeconds,
        wouldHaveWaitedSeconds + more.wouldHaveWaitedSeconds,
        unmatched + more.unmatched,
        unmatchedWaitedSeconds + more.unmatchedWaitedSeconds,
        unmatchedWouldHaveWaitedSeconds + more.unmatchedWouldHaveWaitedSeconds,
        squaredDifferences + more.squaredDifferences,
        sameOrder + more.sameOrder,
        otherOrder + more.otherOrder,
        cpuSeconds + more.cpuSeconds,
        wouldHaveCpuSeconds + more.wouldHaveCpuSeconds);
  }

  /** The jobs that the means are of. */
  public long jobs() {
    return started + unmatched;
  }

  /** The mean wait under slurmctld, in seconds. */
  @JsonProperty
  public double meanWait() {
    return (double) (waitedSeconds + unmatchedWaitedSeconds) / Math.max(1, jobs());
  }

  /** The mean wait under Baton, in seconds. */
  @JsonProperty
  public double meanWouldHaveWaited() {
    return (double) (wouldHaveWaitedSeconds + unmatchedWouldHaveWaitedSeconds)
        / Math.max(1, jobs());
  }

  /** The share of pairs in the same order, in percent. */
  @JsonProperty
  public double inTheSameOrder() {
    return percent(sameOrder, sameOrder + otherOrder);
  }

  /**
   * How far chance may have moved the difference of the mean waits, in seconds. Jobs that wait
   * together delay each other, so they count as one sample: there is one for each mean wait that
   * fits into the observed time.
   */
  double marginSeconds(long observedSeconds) {
    if (jobs() < 2) {
      return 0;
    }
    double samples = Math.min((double) jobs(), observedSeconds / Math.max(1, meanWait()));
    double mean = meanWouldHaveWaited() - meanWait();
    double variance = Math.max(0, squaredDifferences / jobs() - mean * mean);
    return Math.round(10 * ERRORS * Math.sqrt(variance / Math.max(1, samples - 1))) / 10.0;
  }

  /** How many seconds Baton's mean wait is above what users would notice: a tenth and 5 s more. */
  public double excessWait() {
    return meanWouldHaveWaited()
        - meanWait()
        - Math.max(NOTICED_SECONDS, meanWait() * NOTICED_SHARE);
  }

  /** The same for a part of all jobs, whose mean varies more: half and a minute more. */
  public double excessWaitOfPart() {
    return meanWouldHaveWaited() - meanWait() - Math.max(MUCH_SECONDS, meanWait() * MUCH_SHARE);
  }

  static double percent(long part, long whole) {
    return whole == 0 ? 0 : Math.round(1000.0 * part / whole) / 10.0;
  }
}
