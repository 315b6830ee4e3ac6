package baton.controller.rules.priority;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.model.job.Nice;
import baton.controller.model.resource.Tres;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.tres.Billing;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.BasicTres;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongToDoubleFunction;
import java.util.stream.Stream;

/**
 * priority/multifactor: age, association, fair share, size, partition, QOS, TRES, site and nice.
 * Without slurmdbd age, associations and fair share count nothing. Not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/priority/multifactor.
 */
public final class Multifactor {

  private final PriorityConfig config;
  private final double cpus;
  private final double nodes;
  private final double memoryMiB;
  private final int topPartition;
  private final double[] tresWeights;
  private final OtherFactors others;
  private final PartitionShares shares;
  private final ClusterState state;
  private final long weightAge;
  private final long topQos;

  /**
   * The parts of a priority, each already weighted.
   *
   * @param tres one for each of {@link #tresNames}
   * @param site offset by 0x80000000
   * @param nice offset by 0x80000000
   * @param sumsTresFirst PriorityRule.TRES_FACTORS_ARE_SUMMED_FIRST
   */
  public record Factors(
      double age,
      double association,
      double fairShare,
      double size,
      double partition,
      double qos,
      List<Double> tres,
      long site,
      long nice,
      boolean sumsTresFirst) {

    /** Their sum within 1 to 2^32 - 1; 0 is for jobs that are held. */
    public long priority() {
      return truncated(sum(partition));
    }

    /** The same for one of a job's several partitions or QOS, where the partition comes last. */
    long priorityOfChoice() {
      return truncated(sum(0) + partition);
    }

    // The sum is truncated, so another order of additions can change it by one.
    private double sum(double ofPartition) {
      double sum =
          age
              + association
              + fairShare
              + size
              + ofPartition
              + qos
              + (sumsTresFirst ? plusTres(0) : 0)
              + (site - Nice.OFFSET)
              - (nice - Nice.OFFSET);
      return sumsTresFirst ? sum : plusTres(sum);
    }

    private static long truncated(double sum) {
      return (long) Math.max(1, Math.min(0xffffffffL, sum));
    }

    private double plusTres(double start) {
      double sum = start;
      for (double part : tres) {
        sum += part;
      }
      return sum;
    }
  }

  private Multifactor(ClusterState state) {
    this.state = state;
    ClusterConfig config = state.config();
    this.config = config.priority();
    Tres cluster = ConfiguredTres.ofCluster(state);
    this.cpus = Math.max(1, cluster.cpus());
    this.nodes = Math.max(1, cluster.nodes());
    this.memoryMiB = Math.max(1, cluster.memoryMiB());
    int top = 1;
    for (Partition partition : state.partitions().values()) {
      top = Math.max(top, partition.priorityJobFactor());
    }
    this.topPartition = top;
    String text = this.config.weightTres();
    // before, only CPUs, memory and nodes counted, and billing as if it were CPUs
    boolean all = state.facts().format().atLeast(Format.V5);
    Map<String, Double> weights = weights(text, all);
    this.tresWeights =
        text == null || text.isEmpty()
            ? null
            : BasicTres.NAMES.stream()
                .mapToDouble(name -> weights.getOrDefault(name, 0.0))
                .toArray();
    this.others = OtherFactors.of(state, all ? weights : Map.of());
    this.shares = all ? new PartitionShares(state) : null;
    this.topQos =
        state.accounting().qos().values().stream().mapToLong(Multifactor::of).max().orElse(0);
    boolean ageCounts = AccountingSettings.isOn(config) || state.facts().format() == Format.V1;
    this.weightAge = ageCounts ? this.config.weightAge() : 0;
  }

  /** What counts in a state. */
  public static Multifactor of(ClusterState state) {
    return new Multifactor(state);
  }

  /** Whether running jobs have priorities as well. */
  public boolean countsRunning() {
    return PriorityFlag.CALCULATE_RUNNING.isIn(config.flags());
  }

  /** False if the job is held, or its priority was set by hand. */
  public static boolean weighs(Job job) {
    return job.priority() != 0 && !job.prioritySetByAdmin();
  }

  /** The priority that a job gets from a periodic calculation; under INCR_ONLY it never sinks. */
  public long recalculated(Job job, Factors current) {
    long priority = current.priority();
    return PriorityFlag.INCR_ONLY.isIn(config.flags())
        ? Math.max(priority, job.priority())
        : priority;
  }

  /** Whether age counts from the submission, and not from when a job could have run. */
  public boolean accruesAlways() {
    return accruesAlways(state.config());
  }

  /** The same for a configuration. */
  public static boolean accruesAlways(ClusterConfig config) {
    return PriorityFlag.ACCRUE_ALWAYS.isIn(config.priority().flags());
  }

  /**
   * What counts by {@code PriorityWeightTRES}: {@link BasicTres#NAMES}, then others that have a
   * weight.
   */
  public List<String> tresNames() {
    return joined(BasicTres.NAMES, others.names());
  }

  /** The weight of each of these; empty where TRES do not count. */
  public List<Double> tresWeights() {
    return tresWeights == null
        ? List.of()
        : joined(boxed(tresWeights), List.copyOf(others.weights().values()));
  }

  private static <T> List<T> joined(List<T> some, List<T> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  /**
   * A job's factors.
   *
   * @param whose the association and the QOS that it counts for
   * @param partition where it would run; null if that is gone
   * @param timeLimitMinutes its limit, NO_VAL for the partition's
   * @param since since when it waits; null if its age does not count yet
   */
  public Factors of(
      JobRequest request,
      CountedFor whose,
      Partition partition,
      long timeLimitMinutes,
      Instant since,
      Instant now) {
    return of(request, whose, partition, timeLimitMinutes, Optional.empty(), 0, age(since, now));
  }

  /**
   * The factors of a pending or started job in one of its partitions.
   *
   * @param partition null if it is gone
   */
  public Factors of(Job job, Partition partition, Instant now) {
    Instant since = accruesAlways() ? job.submitTime() : job.accrueTime();
    return of(
        withAddedCpus(job, partition),
        CountedFor.of(job),
        partition,
        job.timeLimitMinutes(),
        countedTres(job),
        held(job).map(all -> all.tres().cpus()).orElse(job.trialCpus()),
        age(since, now));
  }

  private Factors of(
      JobRequest request,
      CountedFor whose,
      Partition partition,
      long timeLimitMinutes,
      Optional<JobTres> counted,
      long selectedCpus,
      double age) {
    return new Factors(
        age * weightAge,
        config.weightAssociation() == 0
            ? 0
            : association(whose.association()) * config.weightAssociation(),
        state
                .usages()
                .associations()
                .get(whose.association())
                .map(AssociationUsage::fairShare)
                .orElse(0.0)
            * config.weightFairShare(),
        config.weightJobSize() == 0
            ? 0
            : size(request, partition, timeLimitMinutes, selectedCpus) * config.weightJobSize(),
        partition(partition) * config.weightPartition(),
        qos(whose.qos()) * config.weightQos(),
        tres(request, counted, partition),
        request.siteFactor(),
        request.nice(),
        state.facts().format().atLeast(Format.V5));
  }

  /**
   * The factors as they were last computed, so that all jobs are compared as of one time. For a job
   * with several partitions or QOS, those that depend on the choice are current.
   */
  public Factors last(Job job, Partition partition, Instant now) {
    int tresCount = tresWeights == null ? 0 : tresWeights.length + others.weights().size();
    Factors last = PriorityFactors.of(job).orElse(null);
    if (last == null || last.tres().size() != tresCount) {
      return of(job, partition, now);
    }
    boolean choosesPartition = job.request().partitions().size() > 1;
    return new Factors(
        last.age(),
        last.association(),
        last.fairShare(),
        last.size(),
        choosesPartition ? partition(partition) * config.weightPartition() : last.partition(),
        JobQos.isList(job.request().qos()) ? qos(job.qosId()) * config.weightQos() : last.qos(),
        choosesPartition ? tres(job.request(), countedTres(job), partition) : last.tres(),
        last.site(),
        last.nice(),
        last.sumsTresFirst());
  }

  /**
   * A job's priority in one of its partitions, by its {@link #last} factors.
   *
   * @param partition where it would run; null if that is gone
   */
  public long priority(Job job, Partition partition, Instant now) {
    Factors factors = last(job, partition, now);
    // PriorityRule.CHOICES_ADD_THE_PARTITION_LAST
    return hasChoices(job.request()) && state.facts().format().atLeast(Format.V5)
        ? factors.priorityOfChoice()
        : factors.priority();
  }

  /** Whether a job names several partitions or QOS. */
  public static boolean hasChoices(JobRequest request) {
    return request.partitions().size() > 1 || JobQos.isList(request.qos());
  }

  /**
   * After an update, the CPUs that MaxMemPerCPU adds are stored only at the start, but count at
   * once (PriorityRule.ADDED_CPUS_RANK_AFTER_SUBMISSION).
   */
  private JobRequest withAddedCpus(Job job, Partition partition) {
    JobRequest asked = job.request();
    if (config.weightJobSize() == 0
        || partition == null
        || asked.partitions().size() > 1
        || !JobLifecycle.isPending(job)) {
      return asked;
    }
    JobRequest shaped = PartitionMemory.in(state, partition, asked);
    return shaped.addedCpus() > 0 ? shaped : asked;
  }

  /** From format 5 on, a started job's size and TRES are those of its allocation. */
  private Optional<JobTres> held(Job job) {
    boolean started = !JobLifecycle.isPending(job) && !job.allocation().isEmpty();
    return started && state.facts().format().atLeast(Format.V5)
        ? Optional.of(JobTres.held(state, job))
        : Optional.empty();
  }

  /** The TRES of its current or last run, or else the requested ones, if the job stores them. */
  private Optional<JobTres> countedTres(Job job) {
    return tresWeights == null || job.requestedTres() == null
        ? held(job)
        : JobTres.allocated(state, job).or(() -> Optional.of(JobTres.requested(state, job)));
  }

  private double age(Instant since, Instant now) {
    if (since == null || !now.isAfter(since)) {
      return 0;
    }
    double seconds = Duration.between(since, now).toSeconds();
    return Math.min(1, seconds / config.maxAgeSeconds());
  }

  private double association(AssociationId id) {
    Association association = state.accounting().associations().get(id).orElse(null);
    if (association == null) {
      return 0;
    }
    boolean raw = PriorityFlag.NO_NORMAL_ASSOC.isIn(config.flags());
    return raw ? of(association) : (double) of(association) / state.accounting().topPriority();
  }

  private static long of(Association association) {
    return Accounting.priority(association.priority());
  }

  private double qos(QosId id) {
    Qos qos = state.accounting().qos().get(id).orElse(null);
    if (qos == null || topQos == 0) {
      return 0;
    }
    return PriorityFlag.NO_NORMAL_QOS.isIn(config.flags()) ? of(qos) : (double) of(qos) / topQos;
  }

  private static long of(Qos qos) {
    return Accounting.priority(qos.priority());
  }

  private double partition(Partition partition) {
    if (partition == null) {
      return 0;
    }
    boolean raw = PriorityFlag.NO_NORMAL_PART.isIn(config.flags());
    return raw
        ? partition.priorityJobFactor()
        : (double) partition.priorityJobFactor() / topPartition;
  }

  private double size(
      JobRequest request, Partition partition, long timeLimitMinutes, long selectedCpus) {
    double wantedCpus = selectedCpus > 0 ? selectedCpus : cpus(request);
    double wantedNodes = request.minNodes();
    double size;
    if (PriorityFlag.SMALL_RELATIVE_TO_TIME.isIn(config.flags())) {
      double minutes = timeLimitMinutes;
      if (timeLimitMinutes == NoVal.NO_VAL) {
        minutes = partition == null ? 1 : partition.maxTimeMinutes();
      }
      size = Math.max(wantedCpus, wantedNodes * cpus / nodes) / Math.max(1, minutes) / cpus;
      size = config.favorSmall() ? 1 - size : size;
    } else if (config.favorSmall()) {
      double otherNodes = nodes - wantedNodes;
      if (state.facts().format().atLeast(Format.V5)) {
        otherNodes = Math.max(0, otherNodes);
      }
      size = (otherNodes / nodes + (cpus - wantedCpus) / cpus) / 2;
    } else {
      size = (wantedNodes / nodes + wantedCpus / cpus) / 2;
    }
    return Math.max(0, Math.min(1, size));
  }

  private static long cpus(JobRequest request) {
    return request.maxCpus() == NoVal.NO_VAL ? request.minCpus() : request.maxCpus();
  }

  private List<Double> tres(JobRequest request, Optional<JobTres> known, Partition partition) {
    if (tresWeights == null) {
      return List.of();
    }
    boolean raw = PriorityFlag.NO_NORMAL_TRES.isIn(config.flags());
    double[] parts = new double[BasicTres.NAMES.size()];
    if (shares != null) {
      JobTres counted = known.orElseGet(() -> JobTres.asked(state, request, partition));
      LongToDoubleFunction share = shares.of(counted, partition, raw);
      for (int i = 0; i < parts.length; i++) {
        // slurmdbd numbers them in this order, from 1 on
        parts[i] = share.applyAsDouble(i + 1L) * tresWeights[i];
      }
      return joined(boxed(parts), others.parts(share));
    }
    double share = partition == null ? 1 : Math.max(1, partition.members().size()) / nodes;
    long wantedMemory =
        request.memoryMiB() * (request.memoryPerCpu() ? request.minCpus() : request.minNodes());
    parts[0] = request.minCpus() / (raw ? 1 : cpus * share);
    parts[1] = wantedMemory / (raw ? 1 : memoryMiB * share);
    parts[3] = request.minNodes() / (raw ? 1 : nodes * share);
    parts[4] = request.minCpus() / (raw ? 1 : cpus * share);
    for (int i = 0; i < parts.length; i++) {
      parts[i] *= tresWeights[i];
    }
    return boxed(parts);
  }

  /**
   * By lower-case names; empty where nothing is said.
   *
   * @param anyNumber whether a weight may have a sign or a unit
   */
  private static Map<String, Double> weights(String text, boolean anyNumber) {
    Map<String, Double> weights = new HashMap<>();
    for (String item :
        text == null ? new String[0] : text.toLowerCase(Locale.ROOT).split(",", -1)) {
      int equals = item.indexOf('=');
      String name = item.substring(0, Math.max(0, equals)).trim();
      String number = item.substring(equals + 1).trim();
      if (equals > 0 && number.matches("[0-9]{1,12}(\\.[0-9]{1,12})?")) {
        weights.put(name, Double.parseDouble(number));
      } else if (equals > 0 && anyNumber && Billing.weight(name, number) != 0) {
        weights.put(name, Billing.weight(name, number));
      }
    }
    return weights;
  }

  private static List<Double> boxed(double[] values) {
    return Arrays.stream(values).boxed().toList();
  }
}
