package baton.controller.rules.share;

import baton.controller.model.Usage;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums of what was used. */
public final class UsageSums {
  private static final int DOUBLE_BITS = 53;

  /** A million needs 14 of them, beside factors of two. */
  private static final int WRITTEN_BITS = DOUBLE_BITS - 14;

  private static final int LEVEL_BITS = 20;

  /** Far above any real usage, and finite still when a layout has multiplied it. */
  private static final double MOST = 0x1p900;

  private UsageSums() {}

  public static Usage plus(Usage one, Usage other) {
    if (one.equals(Usage.DEFAULT) || other.equals(Usage.DEFAULT)) {
      return one.equals(Usage.DEFAULT) ? other : one;
    }
    Usage.Builder sum =
        Usage.builder()
            .billedSeconds(one.billedSeconds() + other.billedSeconds())
            .wallSeconds(one.wallSeconds() + other.wallSeconds());
    if (!one.tresIds().equals(other.tresIds())) {
      Map<Long, Double> tres = new TreeMap<>();
      add(one, tres);
      add(other, tres);
      return withTres(sum, tres).build();
    }
    List<Double> seconds = new ArrayList<>(one.tresSeconds().size());
    for (int i = 0; i < one.tresSeconds().size(); i++) {
      seconds.add(one.tresSeconds().get(i) + other.tresSeconds().get(i));
    }
    return sum.tresIds(one.tresIds()).tresSeconds(seconds).build();
  }

  private static void add(Usage usage, Map<Long, Double> tres) {
    for (int i = 0; i < usage.tresIds().size(); i++) {
      tres.merge(usage.tresIds().get(i), usage.tresSeconds().get(i), Double::sum);
    }
  }

  /** With these seconds of TRES, by their numbers. */
  public static Usage.Builder withTres(Usage.Builder usage, Map<Long, Double> tres) {
    return usage.tresIds(Longs.copyOf(tres.keySet())).tresSeconds(List.copyOf(tres.values()));
  }

  /** What is left of it after some time. */
  public static Usage times(Usage usage, double factor) {
    return usage.toBuilder()
        .billedSeconds(usage.billedSeconds() * factor)
        .wallSeconds(usage.wallSeconds() * factor)
        .tresSeconds(usage.tresSeconds().stream().map(one -> one * factor).toList())
        .build();
  }

  /** Of a TRES, by its number. */
  public static double of(Usage usage, long tres) {
    for (int i = 0; i < usage.tresIds().size(); i++) {
      if (usage.tresIds().get(i) == tres) {
        return usage.tresSeconds().get(i);
      }
    }
    return 0;
  }

  /**
   * As a snapshot has it: layouts multiply numbers by a million, which numbers with too many digits
   * do not survive. A replica that was started anew must go on with the same ones as the others.
   */
  public static double kept(double number) {
    return rounded(number, WRITTEN_BITS);
  }

  public static Usage kept(Usage usage) {
    return rounded(usage, WRITTEN_BITS);
  }

  /** What numbers have in common that differ in their last digits alone. */
  public static double levelled(double number) {
    return rounded(number, LEVEL_BITS);
  }

  public static Usage levelled(Usage usage) {
    return rounded(usage, LEVEL_BITS);
  }

  private static Usage rounded(Usage usage, int bits) {
    return usage.toBuilder()
        .billedSeconds(rounded(usage.billedSeconds(), bits))
        .wallSeconds(rounded(usage.wallSeconds(), bits))
        .tresSeconds(usage.tresSeconds().stream().map(one -> rounded(one, bits)).toList())
        .build();
  }

  /** The nearest number with so many significant bits. */
  private static double rounded(double number, int bits) {
    int dropped = DOUBLE_BITS - bits;
    long half = 1L << (dropped - 1);
    double bounded = Math.max(-MOST, Math.min(MOST, number));
    return Double.longBitsToDouble((Double.doubleToLongBits(bounded) + half) & -(1L << dropped));
  }
}
