package baton.controller.rules.tres;

import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.QosFlag;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A limit of a QOS that {@code Relative} turns into percentages.
 *
 * @param place of its bit in {@link Qos#laggingLimits}, which is stored
 */
public record QosTresLimit(
    int place, Function<Qos, TresAmounts> getter, BiConsumer<Qos.Builder, TresAmounts> setter) {
  public static final List<QosTresLimit> ALL =
      List.of(
          new QosTresLimit(0, Qos::groupTres, Qos.Builder::groupTres),
          new QosTresLimit(1, Qos::groupTresMinutes, Qos.Builder::groupTresMinutes),
          new QosTresLimit(2, Qos::groupTresRunMinutes, Qos.Builder::groupTresRunMinutes),
          new QosTresLimit(3, Qos::maxTresPerJob, Qos.Builder::maxTresPerJob),
          new QosTresLimit(4, Qos::maxTresPerNode, Qos.Builder::maxTresPerNode),
          new QosTresLimit(5, Qos::maxTresPerAccount, Qos.Builder::maxTresPerAccount),
          new QosTresLimit(6, Qos::maxTresPerUser, Qos.Builder::maxTresPerUser),
          new QosTresLimit(7, Qos::maxTresMinutesPerJob, Qos.Builder::maxTresMinutesPerJob),
          new QosTresLimit(
              8, Qos::maxTresRunMinutesPerAccount, Qos.Builder::maxTresRunMinutesPerAccount),
          new QosTresLimit(9, Qos::maxTresRunMinutesPerUser, Qos.Builder::maxTresRunMinutesPerUser),
          new QosTresLimit(10, Qos::minTresPerJob, Qos.Builder::minTresPerJob));

  /** The flag as slurmdbd has it. A limit may lag behind it: see {@link #isPercentageIn}. */
  public static boolean hasRelativeFlag(Qos qos) {
    return QosFlag.RELATIVE.isIn(qos.flags());
  }

  public int bit() {
    return 1 << place;
  }

  public TresAmounts of(Qos qos) {
    return getter.apply(qos);
  }

  public void set(Qos.Builder qos, TresAmounts amounts) {
    setter.accept(qos, amounts);
  }

  public boolean isPercentageIn(Qos qos) {
    boolean lags = (qos.laggingLimits() & bit()) != 0;
    return hasRelativeFlag(qos) != lags;
  }
}
