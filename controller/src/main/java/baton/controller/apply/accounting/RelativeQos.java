package baton.controller.apply.accounting;

import baton.controller.apply.change.Change;
import baton.controller.model.Accounting;
import baton.controller.model.Format;
import baton.controller.model.Qos;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.tres.QosTresLimit;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * How the limits of a QOS lag behind a change of its {@code Relative} flag, and when they catch up.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/common/assoc_mgr.c, src/slurmctld/partition_mgr.c,
 * node_mgr.c.
 */
public final class RelativeQos {
  private RelativeQos() {}

  /**
   * What slurmdbd reports of a QOS, with the limits marked that do not follow its flag yet. After
   * the flag is set, all limits stay absolute, even edited ones. After it is cleared, each stays a
   * percentage until it is edited. A new QOS follows its flag at once.
   */
  static Qos reported(Change change, Accounting accounting, Qos reported) {
    Qos known = accounting.qos().get(reported.id()).orElse(null);
    if (known == null || !change.facts().format().atLeast(Format.V5)) {
      return reported;
    }
    boolean relative = QosTresLimit.hasRelativeFlag(reported);
    int lagging = 0;
    for (QosTresLimit limit : QosTresLimit.ALL) {
      boolean isPercentage =
          limit.isPercentageIn(known)
              && (relative || Objects.equals(limit.of(known), limit.of(reported)));
      lagging |= isPercentage == relative ? 0 : limit.bit();
    }
    return reported.toBuilder().laggingLimits(lagging).build();
  }

  /**
   * A start or a reconfiguration applies every flag. slurmdbd may have changes that are not read
   * yet, so the next read applies them again.
   */
  public static void reconfigured(Change change) {
    catchUp(change, _ -> true);
    if (change.facts().format().atLeast(Format.V5) && AccountingSettings.isOn(change.config())) {
      long number = change.facts().commandsApplied() + 1;
      change.put(change.facts().toBuilder().configureAwaitingQos(number));
    }
  }

  /**
   * All QOS were read. A read that began before the last reconfiguration may be stale, and does not
   * count.
   *
   * @param configure the one that awaited this when the read began; 0 for none
   */
  static void readAfter(Change change, long configure) {
    if (configure != 0 && configure == change.facts().configureAwaitingQos()) {
      change.put(change.facts().toBuilder().configureAwaitingQos(0));
      catchUp(change, _ -> true);
    }
  }

  /** Dynamic nodes were created or deleted. */
  public static void nodesChanged(Change change) {
    catchUp(change, QosTresLimit::hasRelativeFlag);
  }

  /**
   * A partition has taken or dropped a QOS, or has got other nodes.
   *
   * @param name of that QOS; null for none
   */
  public static void partitionChanged(Change change, String name) {
    catchUp(change, qos -> QosTresLimit.hasRelativeFlag(qos) && qos.name().equalsIgnoreCase(name));
  }

  private static void catchUp(Change change, Predicate<Qos> isDue) {
    Accounting before = change.accounting();
    boolean found = false;
    for (Qos qos : before.qos().values()) {
      if (qos.laggingLimits() != 0 && isDue.test(qos)) {
        change.put(change.accounting().with(qos.toBuilder().laggingLimits(0).build()));
        found = true;
      }
    }
    if (found) {
      DerivedTimeLimits.adjust(change);
    }
  }
}
