package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.share.UncountedUsage;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What jobs that run have of what limits count: by association and those above it, by QOS, and by
 * QOS for each user and account. Grows with the jobs that a plan starts. Not for sharing.
 */
public final class LimitUse {
  private record Of(QosId qos, Uid user, String account) {}

  private static final RunningUsage NOTHING = new RunningUsage();

  private final ClusterState state;
  private final Accounting accounting;
  private final Instant now;

  /** Only {@code safe} reads booked minutes. */
  private final boolean isSafe;

  /** Only priority/multifactor counts usage. {@code apply} asks too, so the format decides. */
  private final boolean countsLag;

  private final Map<AssociationId, RunningUsage> associations = new HashMap<>();
  private final Map<Of, RunningUsage> qos = new HashMap<>();

  private LimitUse(ClusterState state, Instant now) {
    this.state = state;
    this.accounting = state.accounting();
    this.now = now;
    this.isSafe = AccountingSettings.enforcesSafely(state.config());
    this.countsLag =
        isSafe
            && PriorityPlugin.isMultifactor(state.config())
            && state.facts().format().atLeast(Format.V5);
  }

  /** As if nothing ran: what remains is what a job could never have. */
  public static LimitUse none(ClusterState state, Instant now) {
    return new LimitUse(state, now);
  }

  public static LimitUse of(ClusterState state, Instant now) {
    LimitUse use = new LimitUse(state, now);
    use.addRunning();
    return use;
  }

  private void addRunning() {
    for (NodeName node : state.index().holdings().keys()) {
      state.holdingsOn(node).stream()
          .map(holding -> state.jobs().require(holding.jobId()))
          .filter(job -> !JobLifecycle.isPending(job) && !JobLifecycle.isFinished(job))
          .filter(job -> job.allocation().get(0).nodes().get(0).node().equals(node))
          .forEach(this::addRunning);
    }
  }

  private void addRunning(Job job) {
    Allocation allocation = job.allocation().get(0);
    // The end that an unlimited job shows, a year on, is not what it may use.
    Instant end =
        job.timeLimitMinutes() == NoVal.INFINITE && job.startTime() != null
            ? job.startTime().plus(Duration.ofMinutes(NoVal.INFINITE))
            : job.endTime();
    long seconds = end == null ? 0 : Math.max(0, Duration.between(now, end).toSeconds());
    Amounts held = Amounts.of(JobTres.held(state, job));
    long uncounted =
        countsLag && job.startTime() != null ? UncountedUsage.seconds(state.facts(), job, now) : 0;
    add(job, job.partition(), held, seconds, uncounted, nodes(allocation));
  }

  /** The nodes by their places in the cluster's order. */
  BitSet nodes(Allocation allocation) {
    BitSet places = new BitSet();
    for (NodeAllocation share : allocation.nodes()) {
      int place = state.order().indexOf(share.node());
      if (place >= 0) {
        places.set(place);
      }
    }
    return places;
  }

  /** A job starts. */
  void add(Job job, PartitionName partition, Amounts held, long secondsLeft, BitSet nodes) {
    add(job, partition, held, secondsLeft, 0, nodes);
  }

  private void add(
      Job job,
      PartitionName partition,
      Amounts held,
      long secondsLeft,
      long uncounted,
      BitSet nodes) {
    double factor = QosOrder.usageFactor(accounting, job.qosId());
    Amounts left = held.timesBounded((long) (secondsLeft * factor));
    Amounts booked =
        uncounted == 0 ? left : held.timesBounded((long) ((secondsLeft + uncounted) * factor));
    Consumer<RunningUsage> count =
        usage -> {
          usage.add(held, left, nodes);
          if (isSafe) {
            usage.book(booked);
          }
        };
    Association association = accounting.associations().get(job.associationId()).orElse(null);
    for (Association one = association; one != null; one = accounting.above(one)) {
      count.accept(associations.computeIfAbsent(one.id(), id -> new RunningUsage()));
    }
    Uid user = job.request().userId();
    String account = association == null ? null : association.account();
    for (Qos one : QosOrder.of(state, partition, job.qosId())) {
      for (Of each :
          List.of(
              new Of(one.id(), null, null),
              new Of(one.id(), user, null),
              new Of(one.id(), null, account))) {
        count.accept(qos.computeIfAbsent(each, key -> new RunningUsage()));
      }
    }
  }

  /** The same, which grows apart from this one. */
  LimitUse copy() {
    LimitUse copy = new LimitUse(state, now);
    associations.forEach((id, used) -> copy.associations.put(id, used.copy()));
    qos.forEach((id, used) -> copy.qos.put(id, used.copy()));
    return copy;
  }

  public RunningUsage of(Association association) {
    return associations.getOrDefault(association.id(), NOTHING);
  }

  public RunningUsage of(Qos one) {
    return qos.getOrDefault(new Of(one.id(), null, null), NOTHING);
  }

  public RunningUsage of(Qos one, Uid user) {
    return qos.getOrDefault(new Of(one.id(), user, null), NOTHING);
  }

  public RunningUsage of(Qos one, String account) {
    return qos.getOrDefault(new Of(one.id(), null, account), NOTHING);
  }
}
