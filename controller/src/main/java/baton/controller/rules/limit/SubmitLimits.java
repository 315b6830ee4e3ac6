package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.tres.JobTres;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Whether limits let a job be submitted: how many jobs there may be always counts; what the job
 * alone is too large for is refused where its QOS says so, or where it has none, and waits
 * otherwise.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
public final class SubmitLimits {
  private final ClusterState state;
  private final Accounting accounting;
  private final Job job;
  private final PartitionName partition;
  private final Instant now;
  private final Association association;

  private SubmitLimits(ClusterState state, Job job, PartitionName partition, Instant now) {
    this.state = state;
    this.accounting = state.accounting();
    this.job = job;
    this.partition = partition;
    this.now = now;
    this.association = accounting.associations().get(job.associationId()).orElse(null);
  }

  /** The limit for which a job that is not in the state yet is refused; null for none. */
  public static JobReason refusal(ClusterState state, Job job, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return null;
    }
    Amounts asked = Amounts.of(JobTres.asked(state, job));
    for (PartitionName partition : job.request().partitions()) {
      SubmitLimits limits = new SubmitLimits(state, job, partition, now);
      JobReason reason = LimitOrder.AT_SUBMISSION.first(limits.tooMany(), limits.tooLarge(asked));
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  /**
   * The limit for which jobs that can only start together are refused, though each alone is not:
   * what those of one association ask for counts together. Null for none.
   */
  public static JobReason refusalOfAll(ClusterState state, List<Job> jobs, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return null;
    }
    Map<AssociationId, Amounts> together = new HashMap<>();
    for (Job job : jobs) {
      Amounts asked = Amounts.of(JobTres.asked(state, job));
      together.merge(job.associationId(), asked, Amounts::plus);
    }
    for (Job job : jobs) {
      Amounts asked = together.get(job.associationId());
      JobReason reason = new SubmitLimits(state, job, job.partition(), now).tooLarge(asked);
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  /** True if limits would stop one of these jobs if they alone ran, on separate nodes. */
  public static boolean neverRunTogether(ClusterState state, List<Job> jobs, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return false;
    }
    LimitLedger books = LimitLedger.unused(state, now);
    int taken = 0;
    for (Job job : jobs) {
      LimitedJob limited = LimitedJob.of(books, job, job.partition());
      Amounts asked = Amounts.of(JobTres.asked(state, job));
      BitSet nodes = new BitSet();
      // a held job may ask for more nodes than there are
      nodes.set(taken, taken + (int) Math.min(asked.nodes(), state.nodes().size()));
      taken += nodes.cardinality();
      CountLimits counts = new CountLimits(books, limited);
      if (counts.jobs() != null
          || counts.walls() != null
          || new TresLimits(books, limited, asked, nodes).met() != null) {
        return true;
      }
      long minutes = LimitedJob.minutes(job, state.partitions().get(job.partition()).orElse(null));
      books.use().add(job, job.partition(), asked, Duration.ofMinutes(minutes).toSeconds(), nodes);
    }
    return false;
  }

  /**
   * True if a limit on jobs or wall time holds the job. Past usage is left out, because adding it
   * up would cost too much for a submission.
   */
  public static boolean holdBeforeSelection(
      ClusterState state, Job job, PartitionName partition, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return false;
    }
    LimitLedger books = LimitLedger.unused(state, now);
    CountLimits counts = new CountLimits(books, LimitedJob.of(books, job, partition));
    return counts.jobs(CountedJobs.running(state)) != null || counts.walls() != null;
  }

  /** True if a limit allows fewer nodes than the job asks for, whatever else runs. */
  public static boolean allowFewerNodes(
      ClusterState state, Job job, PartitionName partition, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return false;
    }
    LimitLedger books = LimitLedger.unused(state, now);
    return NodeLimit.exceeded(books, LimitedJob.of(books, job, partition)).isPresent();
  }

  /** What it is too large or too long for, whatever else runs, if that is not let in; or null. */
  private JobReason tooLarge(Amounts asked) {
    if (!areStrict(state, partition, job.qosId())) {
      return null;
    }
    LimitLedger books = LimitLedger.ofNothing(state, now);
    LimitedJob limited = LimitedJob.of(books, job, partition);
    // a usage factor may make a job wait, and refuses none
    LimitedJob asIs =
        state.facts().format().atLeast(Format.V5)
            ? limited.withoutFactor(state.partitions().get(partition).orElse(null))
            : limited;
    return LimitOrder.AT_SUBMISSION.first(
        new CountLimits(books, asIs).wallsRefused(),
        new TresLimits(books, asIs, asked, null).refused());
  }

  /** True where a job that is too large for a limit is refused, and does not wait. */
  static boolean areStrict(ClusterState state, PartitionName partition, QosId qos) {
    List<Qos> some = QosOrder.of(state, partition, qos);
    return some.isEmpty() || some.stream().anyMatch(SubmitLimits::denies);
  }

  private static boolean denies(Qos qos) {
    return QosFlag.DENY_ON_LIMIT.isIn(qos.flags());
  }

  private JobReason tooMany() {
    CountedJobs there = CountedJobs.submitted(state);
    boolean groupIsSet = false;
    boolean perAccountIsSet = false;
    boolean perUserIsSet = false;
    // where a QOS sets a limit, the one after it does not; before format 5 both did
    boolean both = !state.facts().format().atLeast(Format.V5);
    for (Qos qos : QosOrder.of(state, partition, job.qosId())) {
      if ((both || !groupIsSet) && exceeds(qos.groupSubmitJobs(), () -> there.of(qos))) {
        return JobReason.QOS_GRP_SUB_JOB;
      }
      String account = association == null ? null : association.account();
      if ((both || !perAccountIsSet)
          && exceeds(qos.maxSubmitJobsPerAccount(), () -> there.of(qos, account))) {
        return JobReason.QOS_MAX_SUB_JOB_PER_ACCT;
      }
      if ((both || !perUserIsSet)
          && exceeds(qos.maxSubmitJobsPerUser(), () -> there.of(qos, job.request().userId()))) {
        return JobReason.QOS_MAX_SUB_JOB;
      }
      groupIsSet |= QosOrder.isSet(qos.groupSubmitJobs());
      perAccountIsSet |= QosOrder.isSet(qos.maxSubmitJobsPerAccount());
      perUserIsSet |= QosOrder.isSet(qos.maxSubmitJobsPerUser());
    }
    boolean eachIsSet = perAccountIsSet || perUserIsSet;
    for (Association one = association; one != null; one = accounting.above(one)) {
      AssociationId id = one.id();
      if (!groupIsSet && exceeds(one.groupSubmitJobs(), () -> there.below(id))) {
        return JobReason.ASSOC_GRP_SUB_JOB;
      }
      boolean isOwn = id.equals(job.associationId());
      if (isOwn && !eachIsSet && exceeds(one.maxSubmitJobs(), () -> there.of(id))) {
        return JobReason.ASSOC_MAX_SUB_JOB;
      }
    }
    return null;
  }

  /** Whether there would be more jobs of a kind than allowed. */
  private boolean exceeds(long limit, LongSupplier there) {
    return QosOrder.isSet(limit) && there.getAsLong() + JobArrays.jobCount(job) > limit;
  }
}
