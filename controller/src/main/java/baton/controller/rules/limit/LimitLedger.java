package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Usages;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.AccountingSettings;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What limits are held against: what jobs have that run, what was used up to now, and how large the
 * cluster is. Each is counted when somebody asks for it. Not for sharing.
 */
final class LimitLedger {
  /** A QOS means another number in each partition that it belongs to. */
  private record QosInPartition(QosId qos, PartitionName partition) {}

  private final ClusterState state;
  private final Instant now;
  private final boolean safe;
  private final Map<QosInPartition, Qos> relative = new HashMap<>();
  private LimitUse use;
  private PastUse past;

  private LimitLedger(ClusterState state, Instant now, LimitUse use) {
    this.state = state;
    this.now = now;
    this.safe = AccountingSettings.enforcesSafely(state.config());
    this.use = use;
  }

  static LimitLedger of(ClusterState state, Instant now) {
    return new LimitLedger(state, now, null);
  }

  /** As if nothing ran: what remains is what a job could never have. */
  static LimitLedger ofNothing(ClusterState state, Instant now) {
    return new LimitLedger(state, now, LimitUse.none(state, now));
  }

  /** As if nothing had ever run. This reads neither all jobs nor all associations. */
  static LimitLedger unused(ClusterState state, Instant now) {
    LimitLedger books = ofNothing(state, now);
    books.past = new PastUse(state, Usages.NONE);
    return books;
  }

  ClusterState state() {
    return state;
  }

  Instant now() {
    return now;
  }

  /** True if limits on minutes must hold all that a job may use. */
  boolean isSafe() {
    return safe;
  }

  LimitUse use() {
    if (use == null) {
      use = LimitUse.of(state, now);
    }
    return use;
  }

  PastUse past() {
    if (past == null) {
      past = new PastUse(state);
    }
    return past;
  }

  /** Goes back to what ran before some jobs were tried together. */
  void restore(LimitUse before) {
    use = before;
  }

  /** The QOS that limit a job of this QOS in a partition, with their limits in numbers. */
  List<Qos> qos(PartitionName partition, QosId own) {
    return QosOrder.of(state, partition, own).stream()
        .map(one -> inNumbers(partition, one))
        .toList();
  }

  private Qos inNumbers(PartitionName partition, Qos one) {
    return !RelativeLimits.applyTo(one)
        ? one
        : relative.computeIfAbsent(
            new QosInPartition(one.id(), partition),
            key -> RelativeLimits.of(state, partition, one));
  }
}
