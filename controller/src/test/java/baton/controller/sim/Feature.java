package baton.controller.sim;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What only some seeds have. The periods share no factor, so all combinations occur. */
enum Feature {
  PREEMPT(5, 4),
  POWER(7, 3),
  HET(6, 0),
  STEPS(11, 2),
  CTLD_SCRIPTS(13, 7);

  private final int period;
  private final int rest;

  Feature(int period, int rest) {
    this.period = period;
    this.rest = rest;
  }

  boolean isIn(long seed) {
    return seed % period == rest;
  }

  /** The option that gives it to every seed. */
  String option() {
    return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<Feature> ofOption(String option) {
    return Arrays.stream(values()).filter(feature -> feature.option().equals(option)).findFirst();
  }
}
