package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.QosFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.UsageThreshold;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Whether its account is still there and limits let a job start, in slurmctld's order: the
 * partition's QOS, the job's, its association and those above. Where one of them sets a limit,
 * those after it do not. Knows what the plan has started so far; not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
public final class StartLimits {
  private static final long SECONDS_A_MINUTE = 60;

  /** Jobs that are alike for limits on jobs and wall time. */
  private record Alike(
      AssociationId association,
      QosId qos,
      PartitionName partition,
      long minutes,
      int liftedLimits) {}

  /** Nodes that are equal in this give a job the same amounts. */
  private record Hardware(Resources offered, int coresPerSocket, int effectiveCpus) {
    static Hardware of(Node node) {
      return new Hardware(
          NodeResources.offeredBy(node),
          node.definition().coresPerSocket(),
          NodeResources.effectiveCpus(node.definition()));
    }
  }

  /** What a job would get of a partition. Unless stated otherwise, nothing else runs there. */
  @FunctionalInterface
  public interface Prospect {
    Optional<Allocation> of(Job job, Partition partition);
  }

  private static final Prospect UNKNOWN = (job, partition) -> Optional.empty();

  private final Prospect prospect;
  private final Prospect present;
  private final ClusterState state;
  private final Accounting accounting;
  private final LimitLedger books;
  private final boolean on;
  private final boolean known;
  private final boolean allowed;

  /** A count that is at its limit stays there while a plan is made. */
  private final Map<Alike, JobReason> full = new HashMap<>();

  private final Map<PartitionName, Collection<List<Node>>> kindsOfNodes = new HashMap<>();

  public StartLimits(ClusterState state, Instant now, Prospect prospect) {
    this(state, now, prospect, UNKNOWN);
  }

  /**
   * The limits for code that starts jobs.
   *
   * @param present what a job would get of the nodes that are free now
   */
  public StartLimits(ClusterState state, Instant now, Prospect prospect, Prospect present) {
    this(state, LimitLedger.of(state, now), prospect, present);
  }

  /** The limits as if nothing had ever run. */
  public static StartLimits unused(ClusterState state, Instant now, Prospect prospect) {
    return new StartLimits(state, LimitLedger.unused(state, now), prospect, UNKNOWN);
  }

  private StartLimits(ClusterState state, LimitLedger books, Prospect prospect, Prospect present) {
    this.prospect = prospect;
    this.present = present;
    this.state = state;
    this.accounting = state.accounting();
    this.books = books;
    this.on = AccountingSettings.enforcesLimits(state.config());
    this.known = AccountingSettings.enforcesAssociations(state.config());
    this.allowed = AccountingSettings.enforcesQos(state.config());
  }

  /** The limit that keeps a job from starting in a partition; null for none. */
  public JobReason of(Job job, PartitionName partition) {
    return of(job, partition, present);
  }

  /** True if a limit will hold the job again once others have taken the nodes that are free now. */
  public boolean needsFreeNodes(Job job, PartitionName partition) {
    return on && of(job, partition, UNKNOWN) != null && of(job, partition) == null;
  }

  private JobReason of(Job job, PartitionName partition, Prospect free) {
    if (lacksAccount(job)) {
      return JobReason.INVALID_ACCOUNT;
    }
    if (lacksQos(job)) {
      return JobReason.INVALID_QOS;
    }
    if (!on) {
      return null;
    }
    Alike alike =
        new Alike(
            job.associationId(),
            job.qosId(),
            partition,
            job.timeLimitMinutes(),
            job.liftedLimits());
    JobReason met = full.get(alike);
    if (met != null) {
      return met;
    }
    LimitedJob limited = LimitedJob.of(books, job, partition);
    CountLimits counts = new CountLimits(books, limited);
    JobReason count = counts.jobs();
    JobReason wall = counts.walls();
    if (count != null) {
      JobReason first = LimitOrder.BEFORE_SELECTION.first(count, wall);
      full.put(alike, first);
      return first;
    }
    // from format 5, PartitionAdmission has kept such a job out
    if (!state.facts().format().atLeast(Format.V5)
        && UsageThreshold.holds(state, CountedFor.of(job))) {
      return JobReason.QOS_USAGE_THRESHOLD;
    }
    if (wall != null) {
      return wall;
    }
    Partition there = state.partitions().get(partition).orElse(null);
    JobReason amount =
        ofAmounts(mayShrink(job, there) ? asStarted(job, partition) : limited, there, free);
    // slurmctld checks the number of nodes before it selects them
    return amount == null ? null : NodeLimit.exceeded(books, limited).orElse(amount);
  }

  /** True if the job needs an association, and its own is gone. */
  public boolean lacksAccount(Job job) {
    return known && !accounting.associations().contains(job.associationId());
  }

  /** True if the job has a QOS that it may no longer use. */
  public boolean lacksQos(Job job) {
    return !job.qosId().equals(QosId.NONE) && (allowed ? !mayUseQos(job) : hasDeletedQos(job));
  }

  /** Its limits have gone with it, so the jobs that they held back would all start. */
  private boolean hasDeletedQos(Job job) {
    return known
        && state.facts().format().atLeast(Format.V5)
        && !accounting.qos().contains(job.qosId());
  }

  /** True if limits on minutes may shorten the job instead of holding it. */
  static boolean mayShrink(Job job, Partition partition) {
    return job.request().timeMinMinutes() != 0
        || LimitedJob.minutes(job, partition) == NoVal.INFINITE;
  }

  /** True if a request meets this limit, but what the job gets may pass it. */
  boolean mayPass(JobRequest request, JobReason reason) {
    return request.memoryMiB() == 0
        || TresLimits.dependsOnNodes(reason)
        || countsUnallocatedMemory(reason);
  }

  /**
   * slurmctld judges what a job gets. Its request may say too little for that: {@code -n8} counts
   * as one node, {@code --exclusive} as one CPU, and {@code --mem=0} as the memory of the first
   * node. It may also name memory that is not allocated.
   */
  private JobReason ofAmounts(LimitedJob limited, Partition partition, Prospect free) {
    Job job = limited.job();
    JobRequest request =
        partition == null ? job.request() : PartitionMemory.in(state, partition, job.request());
    JobReason reason = met(limited, JobTres.asked(state, request, partition));
    if (reason == null || partition == null) {
      return reason;
    }
    boolean mayPass = mayPass(request, reason);
    // whole nodes may exceed a limit that is checked before this one
    boolean takesWholeNodes = NodeCapacity.isExclusive(request, partition);
    Optional<Allocation> likely =
        mayPass || takesWholeNodes ? prospect.of(job, partition) : Optional.empty();
    if (likely.isEmpty()) {
      return reason;
    }
    JobTres given = JobTres.judged(state, job, partition, likely.get());
    JobReason judged =
        met(mayShrink(job, partition) ? asStarted(job, partition.name(), given) : limited, given);
    if (judged != null && TresLimits.dependsOnNodes(reason) && passesOn(free, job, partition)) {
      return null;
    }
    return judged != null || mayPass ? judged : reason;
  }

  /** Other jobs may leave it other nodes than an idle cluster does, or spread it over more. */
  private boolean passesOn(Prospect free, Job job, Partition partition) {
    return free.of(job, partition).filter(nodes -> of(job, partition, nodes) == null).isPresent();
  }

  /** True for a limit that counts a request's memory, on a cluster that allocates none. */
  private boolean countsUnallocatedMemory(JobReason limit) {
    return !SelectTypeParameter.CR_MEMORY.isIn(state.config().selectTypeParameters())
        && (limit.name().contains("_MEM") || limit.name().contains("_BILLING"));
  }

  /** The limit that the job's whole cores or nodes would exceed on an idle cluster. */
  public Optional<JobReason> ofProspect(Job job, Partition partition) {
    return on
        ? prospect
            .of(job, partition)
            .map(likely -> of(job, partition, likely))
            .filter(StartLimits::followsSelection)
        : Optional.empty();
  }

  /** True if limits forbid the job's {@link #ofProspect prospect}, and surely all other nodes. */
  public boolean holdOnAnyNodes(Job job, Partition partition) {
    JobReason first = ofProspect(job, partition).orElse(null);
    if (first == null) {
      return false;
    }
    Collection<List<Node>> kinds =
        kindsOfNodes.computeIfAbsent(partition.name(), any -> byKind(partition));
    Allocation likely = prospect.of(job, partition).orElseThrow();
    LeastTres bound = new LeastTres(state, job, partition, likely, kinds);
    JobTres least = bound.amounts();
    // An idle cluster may give more nodes than a busy one, as for a range or under LLN. Fewer
    // nodes lower the sums, but help with no minimum and no limit per node.
    boolean fewerMayHelp =
        least.tres().nodes() < likely.nodes().size() && !TresLimits.dependsOnNodes(first);
    if (kinds.size() == 1 && !fewerMayHelp) {
      return true;
    }
    JobReason reason = met(job, partition, least);
    if (reason != null && TresLimits.isPerNode(reason)) {
      reason = met(job, partition, bound.mostSpread());
    }
    // a lower bound says nothing about minimums
    return reason != null && (TresLimits.isPerNode(reason) || !TresLimits.dependsOnNodes(reason));
  }

  private Collection<List<Node>> byKind(Partition partition) {
    return partition.members().stream()
        .flatMap(name -> state.nodes().get(name).stream())
        .collect(Collectors.groupingBy(Hardware::of, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /** True if slurmctld blames a limit while it finds no nodes: it counts the request's memory. */
  public boolean holdsWithoutNodes(Job job, Partition partition) {
    if (!on) {
      return false;
    }
    JobRequest request = PartitionMemory.in(state, partition, job.request());
    JobReason reason = met(job, partition, JobTres.asked(state, request, partition));
    return reason != null && countsUnallocatedMemory(reason);
  }

  /** The limit on TRES that the job would exceed with this request; null for none. */
  public JobReason ofRequest(Job job, Partition partition, JobRequest request) {
    return on ? met(job, partition, JobTres.asked(state, request, partition)) : null;
  }

  private JobReason met(Job job, Partition partition, JobTres amounts) {
    return met(asStarted(job, partition.name(), amounts), amounts);
  }

  private JobReason met(LimitedJob limited, JobTres amounts) {
    return new TresLimits(books, limited, Amounts.of(amounts), null).met();
  }

  /** True if a limit on jobs or wall time holds the job; these do not depend on what it gets. */
  public boolean holdsBeforeSelection(Job job, PartitionName partition) {
    if (!on) {
      return false;
    }
    CountLimits counts = new CountLimits(books, LimitedJob.of(books, job, partition));
    return counts.jobs() != null || counts.walls() != null;
  }

  /** True for a limit that depends on what a job gets, unlike those on jobs and wall time. */
  public static boolean isOnTres(JobReason reason) {
    return reason.limit() != null && !CountLimits.REASONS.contains(reason);
  }

  /** True for a limit that slurmctld checks only after it has selected nodes. */
  public static boolean followsSelection(JobReason reason) {
    return isOnTres(reason) && !NodeLimit.REASONS.contains(reason);
  }

  /** The limits that let a job have no further node; null for none. */
  public NodeLimit onNodes(Job job, Partition partition) {
    return on ? NodeLimit.reached(books, LimitedJob.of(books, job, partition.name())) : null;
  }

  /** False if its QOS is gone, or is not one of its association and no operator gave it. */
  private boolean mayUseQos(Job job) {
    Association own = accounting.associations().get(job.associationId()).orElse(null);
    // before format 5 operators submitted with any QOS, and nothing noted it
    boolean given =
        (job.liftedLimits() & LiftedLimit.QOS) != 0 || !state.facts().format().atLeast(Format.V5);
    return accounting.qos().contains(job.qosId())
        && (given || own == null || own.qos().contains(job.qosId()));
  }

  /** The limit that keeps it from having just this: often more than it asked for; null for none. */
  public JobReason of(Job job, Partition partition, Allocation allocation) {
    if (!on) {
      return null;
    }
    JobTres given = JobTres.judged(state, job, partition, allocation);
    LimitedJob limited = asStarted(job, partition.name(), given);
    return new TresLimits(books, limited, Amounts.of(given), books.use().nodes(allocation)).met();
  }

  /** A job of this plan starts: the next one finds less left. */
  public void started(Job job, Partition partition, Allocation allocation) {
    if (!on) {
      return;
    }
    long minutes = minutes(job, partition, allocation);
    books
        .use()
        .add(
            job,
            partition.name(),
            Amounts.of(JobTres.of(state, job, partition, allocation)),
            minutes * SECONDS_A_MINUTE,
            books.use().nodes(allocation));
  }

  /** True if the job would start without a time limit. */
  public boolean isEndless(Job job, Partition partition) {
    return minutes(job, partition.name()) == NoVal.INFINITE;
  }

  /** The job with the time limit that it would start with. */
  LimitedJob asStarted(Job job, PartitionName partition) {
    return LimitedJob.of(books, job, partition, minutes(job, partition));
  }

  /** The same if it gets these amounts. */
  LimitedJob asStarted(Job job, PartitionName partition, JobTres given) {
    return LimitedJob.of(books, job, partition, minutes(job, partition, () -> given));
  }

  /** The time limit that the job would start with on these nodes. */
  public long minutes(Job job, Partition partition, Allocation allocation) {
    return minutes(job, partition.name(), () -> JobTres.judged(state, job, partition, allocation));
  }

  private long minutes(Job job, PartitionName partition) {
    return minutes(job, partition, () -> JobTres.asked(state, job));
  }

  private long minutes(Job job, PartitionName partition, Supplier<JobTres> given) {
    Partition there = state.partitions().get(partition).orElse(null);
    long minutes = LimitedJob.minutes(job, there);
    // JobRule.TIME_LIMITS_SHRINK_TO_THE_PARTITION
    if (job.request().timeMinMinutes() != 0
        && job.timeLimitMinutes() != NoVal.NO_VAL
        && state.facts().format().atLeast(Format.V5)) {
      minutes = JobsPartition.timeLimitMinutes(job, JobsPartition.of(state, job, there));
    }
    return MinuteLimits.atStart(state, job, partition, minutes, given, books.now());
  }

  /** What a job would get. */
  public record Start(Job job, Partition partition, Allocation allocation) {}

  /**
   * The limit that keeps jobs from starting together; null for none, and then they have started.
   */
  public JobReason ofTogether(List<Start> starts) {
    if (!on) {
      return null;
    }
    // a single job that is refused leaves nothing to take back
    LimitUse before = starts.size() == 1 ? books.use() : books.use().copy();
    JobReason reason = startEach(starts);
    if (reason != null) {
      restore(before);
    }
    return reason;
  }

  /** Like {@link #ofTogether}, but counts none of them as started. */
  public JobReason ifTogether(List<Start> starts) {
    if (!on) {
      return null;
    }
    LimitUse before = books.use().copy();
    JobReason reason = startEach(starts);
    restore(before);
    return reason;
  }

  /** Counts jobs as started until one meets a limit, which it returns. */
  private JobReason startEach(List<Start> starts) {
    for (Start one : starts) {
      JobReason reason = of(one.job(), one.partition().name());
      reason = reason == null ? of(one.job(), one.partition(), one.allocation()) : reason;
      if (reason != null) {
        return reason;
      }
      started(one.job(), one.partition(), one.allocation());
    }
    return null;
  }

  private void restore(LimitUse before) {
    books.restore(before);
    full.clear();
  }

  /** False for a job that may start at once, but for which no nodes are kept free. */
  public boolean mayReserve(Job job) {
    Qos own = accounting.qos().get(job.qosId()).orElse(null);
    return (own == null || !QosFlag.NO_RESERVE.isIn(own.flags())) && reachesThreshold(state, job);
  }

  /** False if its priority is below MinPrioThreshold or, without one, bf_min_prio_reserve. */
  public static boolean reachesThreshold(ClusterState state, Job job) {
    if (AccountingSettings.enforcesLimits(state.config())) {
      for (Qos one : QosOrder.of(state, job.partition(), job.qosId())) {
        if (isThreshold(one.minPriorityThreshold())) {
          return job.priority() >= one.minPriorityThreshold();
        }
      }
      Association association =
          state.accounting().associations().get(job.associationId()).orElse(null);
      if (association != null && isThreshold(association.minPriorityThreshold())) {
        return job.priority() >= association.minPriorityThreshold();
      }
    }
    return job.priority() >= SchedulerParameters.BF_MIN_PRIO_RESERVE.in(state.config());
  }

  private static boolean isThreshold(long priority) {
    return priority != 0 && QosOrder.isSet(priority);
  }
}
