package baton.controller.model.job;

import baton.protocol.type.ClusterNumber;
import baton.protocol.type.JobId;
import java.time.Instant;

/**
 * What a start of a job is called beside its id, unique over clusters and time, as slurmctld makes
 * it from 24.11 on: 12 bits for the cluster, 42 for the millisecond, 10 that count. slurmd 26.05
 * names the job's cgroup by it, and accounting its record.
 *
 * @param value 0 for none
 */
public record Sluid(long value) {
  public static final Sluid NONE = new Sluid(0);

  private static final String ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
  private static final int DIGITS = 13;
  private static final int DIGIT_BITS = 5;

  private static final int CLUSTER_SHIFT = 52;
  private static final int TIME_SHIFT = 10;
  private static final long COUNT = 1 << TIME_SHIFT;
  private static final long MILLIS = 1000;

  public static Sluid of(long value) {
    return value == 0 ? NONE : new Sluid(value);
  }

  /**
   * The one that follows from a job's id and its submission. Two differ unless a million ids lie
   * between two submissions of one second; a job that goes back to the queue counts as submitted
   * anew.
   *
   * @param cluster the cluster's number
   */
  public static Sluid of(int cluster, JobId job, Instant submitted) {
    long id = job.value();
    long time = submitted.getEpochSecond() * MILLIS + id / COUNT % MILLIS;
    return of((long) cluster << CLUSTER_SHIFT | time << TIME_SHIFT | id % COUNT);
  }

  /**
   * The number of the record that a job has from a change of its size on. It keeps its SLUID: its
   * nodes know it by that. The record of no other job that was started in that second has it.
   *
   * @param before the number of the last record, which may be of the same second
   */
  public static Sluid ofResized(int cluster, JobId job, Instant now, long before) {
    long id = job.value();
    long second = Math.max(now.getEpochSecond(), secondOf(before) + 1);
    long time = second * MILLIS + (id / COUNT + MILLIS / 2) % MILLIS;
    return of((long) cluster << CLUSTER_SHIFT | time << TIME_SHIFT | id % COUNT);
  }

  private static long secondOf(long sluid) {
    long millis = (sluid >>> TIME_SHIFT) & ((1L << (CLUSTER_SHIFT - TIME_SHIFT)) - 1);
    return millis / MILLIS;
  }

  /** What slurmctld keeps as index in the database is the SLUID from 24.11 on, a count before. */
  public static Sluid ofDatabaseIndex(long index) {
    return index >>> CLUSTER_SHIFT < ClusterNumber.LOWEST ? NONE : of(index);
  }

  /** As Slurm writes it: an s, and 13 digits of five bits. */
  public String text() {
    StringBuilder text = new StringBuilder("s");
    for (int shift = DIGIT_BITS * (DIGITS - 1); shift >= 0; shift -= DIGIT_BITS) {
      text.append(ALPHABET.charAt((int) (value >>> shift) & 0x1f));
    }
    return text.toString();
  }

  /** What {@link #text} wrote, in any case; none for another text. */
  public static Sluid parse(String text) {
    if (text.length() != DIGITS + 1 || text.charAt(0) != 's') {
      return NONE;
    }
    long value = 0;
    for (int i = 1; i <= DIGITS; i++) {
      int digit = ALPHABET.indexOf(Character.toUpperCase(text.charAt(i)));
      if (digit < 0) {
        return NONE;
      }
      value = value << DIGIT_BITS | digit;
    }
    return of(value);
  }

  /** False if either is unknown. Each run of a job has one of a later second than the last. */
  public boolean isOlderThan(Sluid other) {
    return !isNone() && !other.isNone() && secondOf(value) < secondOf(other.value);
  }

  public boolean isNone() {
    return value == 0;
  }
}
