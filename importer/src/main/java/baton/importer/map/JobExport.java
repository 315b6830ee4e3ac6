package baton.importer.map;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.DbdJobFlag;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.query.JobHoldings;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.step.StepManagers;
import baton.controller.rules.tres.OriginalRequest;
import baton.importer.state.SavedAllocation;
import baton.protocol.error.SlurmError;
import baton.protocol.state.SavedArray;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.state.SavedStep;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Builds slurmctld's record from a job and its earlier saved record. A part that throws is omitted
 * and reported, because slurmctld kills a job that has no record.
 */
final class JobExport {
  /** Begins what is told of a record; a part of it follows. */
  static final String WITHOUT = "goes back without ";

  /** Which features are in use: those asked for, or those preferred. */
  static final int FEATURES = 1;

  private static final int PREFERRED = 2;

  /** Writes a part of the record over what the parts before it have written. */
  @FunctionalInterface
  private interface Part {
    /**
     * @param was as it was saved, or blank
     * @param own true for a job that was not saved
     */
    void write(Job now, SavedJob was, SavedJob.Builder saved, boolean own);
  }

  private final ClusterState state;
  private final Release release;
  private final SavedTresIds tres;
  private final int clusterNumber;
  private final Map<String, Long> qosIds;
  private final UnseenJob unseen;
  private final Failures failures;
  private final ArrayExport arrays;
  private final StepExport steps;

  /** By what they are called in a report. */
  private final Map<String, Part> parts = new LinkedHashMap<>();

  /**
   * @param release of the slurmctld that is to load
   * @param qosIds numbers of QOS by their names
   * @param failures is told what jobs go without
   */
  JobExport(
      ClusterState state,
      Release release,
      SavedTresIds tres,
      int clusterNumber,
      Map<String, Long> qosIds,
      Failures failures) {
    this.state = state;
    this.release = release;
    this.tres = tres;
    this.clusterNumber = clusterNumber;
    this.qosIds = qosIds;
    this.unseen = new UnseenJob(state, release, qosIds);
    this.failures = failures;
    this.arrays = new ArrayExport(state.jobs().values(), failures);
    this.steps = new StepExport(state, release, tres, failures);
    AllocationExport allocations = new AllocationExport(state, release, tres);
    // The order matters: each part writes over the parts before it.
    addDescriptionParts();
    addRunParts(allocations);
  }

  /** The job's request, status and identity. */
  private void addDescriptionParts() {
    parts.put(
        "part of its request",
        (now, was, saved, own) -> RequestFacts.update(savedRequest(now), was, saved));
    parts.put(
        "its owner's identity",
        (now, was, saved, own) -> RequestFacts.saveIdentity(state.config(), now.request(), saved));
    parts.put("its remaining partitions", (now, was, saved, own) -> partitions(now, saved));
    parts.put(
        "part of its status",
        (now, was, saved, own) -> {
          JobFacts.update(now, was, saved);
          priority(now, was, saved);
        });
    parts.put(
        "some of its times",
        (now, was, saved, own) ->
            inDetails(
                saved,
                details -> JobFacts.update(now, state.facts().now(), was.details(), details)));
    parts.put(
        "some of its request details",
        (now, was, saved, own) ->
            inDetails(
                saved, details -> DetailFacts.update(savedRequest(now), was.details(), details)));
    parts.put(
        "its node sharing mode",
        (now, was, saved, own) ->
            saved.details(SharingFacts.exported(state.config(), release, now, saved.details())));
    parts.put(
        "some of its additional options",
        (now, was, saved, own) ->
            inDetails(
                saved, details -> LaterFacts.update(savedRequest(now), was.details(), details)));
    parts.put("the features that it runs with", (now, was, saved, own) -> features(now, saved));
    parts.put("its resolved memory request", (now, was, saved, own) -> memory(now, saved));
    parts.put(
        "the mark that it may have ended", (now, was, saved, own) -> mayHaveEnded(now, saved));
    parts.put("its distribution", (now, was, saved, own) -> distribution(saved));
    parts.put("its dependency", (now, was, saved, own) -> dependency(now, saved));
    parts.put("its reservation", this::reservation);
    parts.put("the name of its output", (now, was, saved, own) -> nameOutput(now, saved));
    parts.put("its association and QOS", this::associate);
    parts.put(
        "its limits",
        (now, was, saved, own) -> saved.limitSet(LimitFacts.of(now, isGivenLimit(now), was)));
    parts.put(
        "its array", (now, was, saved, own) -> saved.arrayTasks(arrays.of(now, was.arrayTasks())));
    parts.put("its SLUID", (now, was, saved, own) -> sluid(now, was, saved));
    parts.put("its slurmdbd registration", (now, was, saved, own) -> told(now, was, saved));
    parts.put("the digest of its script", (now, was, saved, own) -> digests(now, was, saved));
  }

  /** What the job holds and has done since it started. */
  private void addRunParts(AllocationExport allocations) {
    parts.put("its grace time", (now, was, saved, own) -> graceTime(now, was, saved));
    parts.put("its prologs", this::prologs);
    parts.put("its allocation", allocations::hold);
    parts.put("its TRES counts", allocations::count);
    parts.put("its TRES if it never ran", (now, was, saved, own) -> neverRan(now, saved));
    parts.put(
        "its counts of TRES added since the takeover",
        (now, was, saved, own) -> allocations.countAdded(now, saved));
    parts.put(
        "its energy",
        (now, was, saved, own) ->
            saved.tresAllocated(tres.withJoules(saved.tresAllocated(), now.consumedJoules())));
    parts.put("its end time", (now, was, saved, own) -> allocations.end(now, was, saved));
    parts.put("its steps", (now, was, saved, own) -> steps(now, was, saved));
    parts.put("its step manager", this::stepManager);
    parts.put("its expedited requeue", (now, was, saved, own) -> expediting(now, saved));
    parts.put("its final state", (now, was, saved, own) -> nodeFailed(now, was, saved));
    parts.put("its generic resources", (now, was, saved, own) -> gres(now, was, saved));
  }

  /**
   * The record as it was but for what has changed.
   *
   * @param was in the form of the release that is to load
   */
  SavedJob of(Job job, SavedJob was) {
    return of(job, was, false);
  }

  private SavedJob of(Job job, SavedJob record, boolean own) {
    SavedJob was = withoutTrialSelection(record);
    Job now = settled(state, job);
    SavedJob.Builder saved = was.toBuilder();
    try {
      parts.values().forEach(part -> part.write(now, was, saved, own));
      return saved.build();
    } catch (RuntimeException | StackOverflowError thrown) {
      return withoutFailing(now, was, own);
    }
  }

  /** A start on the same cores would otherwise look like no change. */
  private static SavedJob withoutTrialSelection(SavedJob job) {
    return job.resources().nodeCount() != NoVal.NO_VAL && SavedAllocation.isAbsent(job)
        ? job.toBuilder().resources(SavedJob.DEFAULT.resources()).build()
        : job;
  }

  /** Begins anew, and goes back to before each part that throws. */
  private SavedJob withoutFailing(Job now, SavedJob was, boolean own) {
    SavedJob saved = was;
    for (Map.Entry<String, Part> part : parts.entrySet()) {
      SavedJob.Builder next = saved.toBuilder();
      try {
        part.getValue().write(now, was, next, own);
        saved = next.build();
      } catch (FactTable.Unwritten some) {
        failures.add(WITHOUT + part.getKey(), now.id(), now, some);
        saved = next.build();
      } catch (RuntimeException | StackOverflowError thrown) {
        failures.add(WITHOUT + part.getKey(), now.id(), now, thrown);
      }
    }
    return saved;
  }

  private static void inDetails(SavedJob.Builder saved, Consumer<SavedJobDetails.Builder> change) {
    SavedJobDetails.Builder details = saved.details().toBuilder();
    try {
      change.accept(details);
    } finally {
      saved.details(details.build());
    }
  }

  /**
   * A start of slurmctld gives a job that ended without a run allocated TRES that name no node. The
   * next start would send them to slurmdbd, and sacct would then show 0 nodes. Without them,
   * slurmctld computes the same again, but only after it has sent the job's end.
   */
  private static void neverRan(Job now, SavedJob.Builder saved) {
    if (JobLifecycle.isFinished(now)
        && now.allocation().isEmpty()
        && now.consumedJoules() == NoVal.NO_VAL64
        && SavedTresIds.isOfNoRun(saved.tresAllocated())) {
      saved.tresAllocated(null);
    }
  }

  /**
   * Before 26.05 slurmctld fails a job if any one of its partitions is not there. It takes the
   * first for the job's own, which it goes on to show for a job that ended without a start.
   */
  private void partitions(Job now, SavedJob.Builder saved) {
    List<PartitionName> asked = now.request().partitions();
    PartitionName runsIn = JobLifecycle.isPending(now) ? null : now.partition();
    List<PartitionName> left =
        asked.stream()
            .filter(name -> name.equals(runsIn) || state.partitions().contains(name))
            .sorted(Comparator.comparing(name -> !name.equals(runsIn)))
            .toList();
    if (!left.isEmpty() && !left.equals(asked)) {
      saved.partition(RequestFacts.text(left));
    }
  }

  /** Those that it prefers count for a job that was started with them, until it waits again. */
  private static void features(Job now, SavedJob.Builder saved) {
    boolean preferred = saved.details().featuresInUse() == PREFERRED;
    if (now.preferred() != preferred && !JobLifecycle.isPending(now)) {
      inDetails(saved, details -> details.featuresInUse(preferred ? FEATURES : PREFERRED));
    }
  }

  /**
   * A waiting job goes without the CPUs that MaxMemPerCPU has added, as slurmctld itself saves it.
   * They would else count as requested: against the partition's size, and after a move. A started
   * job keeps them, because its steps need them.
   */
  private static JobRequest savedRequest(Job now) {
    return JobLifecycle.isPending(now) ? OriginalRequest.of(now.request()) : now.request();
  }

  /** slurmctld would take the default anew, and multiply the CPUs for it once more. */
  private void memory(Job now, SavedJob.Builder saved) {
    if (PartitionMemory.isSpreadDefault(savedRequest(now))) {
      saved.bitFlags(saved.bitFlags() | RequestFlag.MEMORY_GIVEN.bit());
    }
  }

  /** slurmctld does not start if an arbitrary distribution disagrees with the job's counts. */
  private void distribution(SavedJob.Builder saved) {
    SavedJobDetails details = saved.details();
    long distribution = details.taskDistribution();
    if (TaskDistribution.base(distribution) != TaskDistribution.ARBITRARY) {
      return;
    }
    SlurmError mismatch =
        ArbitraryLayout.mismatch(
            details.requiredNodes(), details.minNodes(), details.taskCount(), release);
    if (mismatch != null) {
      long block = TaskDistribution.withBase(distribution, TaskDistribution.BLOCK);
      inDetails(saved, other -> other.taskDistribution(block));
      FactTable.Unwritten unwritten = new FactTable.Unwritten();
      unwritten.addSuppressed(
          new Unmappable("its node list does not fit its numbers of nodes and tasks"));
      throw unwritten;
    }
  }

  private void dependency(Job now, SavedJob.Builder saved) {
    String words = Dependencies.narrowed(state, now.request().dependency());
    if (!Objects.equals(words, DependencyItems.words(saved.details()))) {
      inDetails(saved, details -> DependencyItems.update(words, details));
    }
  }

  private void reservation(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    if (!Objects.equals(now.request().reservation(), Conversion.TEXT.read(was.reservation()))) {
      saved.reservationId(
          Reservations.find(state.reservations(), now.request().reservation())
              .map(Reservation::id)
              .orElse(0L));
      inDetails(saved, details -> details.reservationRequested(now.request().reservation()));
    }
  }

  private void associate(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    String qos = now.request().qos();
    // without enforcement, a job may name a QOS that has no record, and so no number
    boolean isOnlyNamed =
        now.qosId().equals(QosId.NONE)
            && qos != null
            && !qosIds.containsKey(qos)
            && !AccountingSettings.enforcesQos(state.config());
    long qosId =
        now.qosId().equals(QosId.NONE) && !isOnlyNamed
            ? qosIds.getOrDefault(qos, was.qosId())
            : now.qosId().value();
    if (isOnlyNamed || saysMoreThanQosId(now) || replacesSavedQosName(was, qos, qosId)) {
      inDetails(saved, details -> details.qosRequested(qos));
    }
    saved
        .associationId(
            now.associationId().equals(AssociationId.NONE)
                ? was.associationId()
                : now.associationId().value())
        .qosId(qosId)
        .licensesAllocated(
            Behaviour.LICENSES_MAY_BE_ALTERNATIVES.in(release)
                    && !Objects.equals(now.heldLicenses(), JobImport.heldLicenses(was))
                ? now.heldLicenses()
                : was.licensesAllocated());
  }

  /** Whether the job's request is a list of QOS, or spells its QOS in another way. */
  private boolean saysMoreThanQosId(Job job) {
    String qos = job.request().qos();
    String name = JobQos.name(state, job);
    return JobQos.isList(qos) || (qos != null && qos.equalsIgnoreCase(name) && !qos.equals(name));
  }

  /** slurmctld takes the first QOS that has the saved name or number, so no old name may stay. */
  private static boolean replacesSavedQosName(SavedJob was, String qos, long qosId) {
    String named = was.details().qosRequested();
    return named != null
        && (JobQos.isList(named) || qosId != was.qosId() || named.equalsIgnoreCase(qos));
  }

  private void steps(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean sameRun = AllocationExport.isSameRun(now, was);
    List<SavedStep> before = sameRun && was.steps() != null ? was.steps() : List.of();
    List<SavedStep> after = steps.of(now, before);
    if (now.suspendTime() != null
        && Conversion.TIME.write(now.suspendTime()) != was.suspendTime()) {
      after = after.stream().map(step -> StepExport.paused(now, step)).toList();
    }
    if (!after.equals(before) || !sameRun || !saved.resources().equals(was.resources())) {
      saved
          .steps(after)
          .resources(JobHoldings.used(state, now, steps.asFreed(now), saved.resources()));
    }
  }

  /** slurmctld computes it anew when it starts: what Baton has computed is no change. */
  private void priority(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean isComputed = now.priority() != 0 && !now.prioritySetByAdmin();
    boolean wasComputed = was.priority() != 0 && was.directSetPriority() == 0;
    if (isComputed
        && wasComputed
        && JobLifecycle.isPending(now)
        && JobFacts.isPending(was)
        && PriorityPlugin.isMultifactor(state.config())) {
      saved.priority(was.priority());
    }
    if (Gang.isSuspendedManually(state, now)) {
      saved.priority(0); // a release may have given it one, and slurmctld would then resume it
    }
  }

  /**
   * A job that Baton has started has no slurmstepd that makes steps: srun would ask one in vain.
   * slurmctld applies enable_stepmgr only at submission, so a job that still waits is marked here.
   */
  private void stepManager(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    boolean isLaunchedHere =
        JobFlag.CONFIGURING.isIn(was.jobState()) && !JobLifecycle.isConfiguring(now);
    boolean isStartedHere = own || isLaunchedHere || !AllocationExport.isSameRun(now, was);
    if ((!JobLifecycle.isPending(now) && isStartedHere) || (own && HetGroups.isComponent(now))) {
      saved.bitFlags(saved.bitFlags() & ~RequestFlag.STEPS_MADE_ON_NODE.bit());
    } else if (own && StepManagers.isDefault(state.config(), now, release)) {
      saved.bitFlags(saved.bitFlags() | RequestFlag.STEPS_MADE_ON_NODE.bit());
    }
  }

  /** slurmctld holds an expedited job after its cleanup, unless it knows that a node failed. */
  private static void expediting(Job now, SavedJob.Builder saved) {
    if (ExpeditedRequeue.isAskedBy(now.request())) {
      saved.epilogFailed(
          ExpeditedRequeue.isUnderWay(now) && JobLifecycle.isCompleting(now) ? 1 : 0);
    }
  }

  /** slurmctld would queue it again when it misses its script. */
  private void mayHaveEnded(Job now, SavedJob.Builder saved) {
    if (UnseenScript.mayHaveEnded(state.facts(), now)) {
      inDetails(saved, details -> details.requeue(0));
    }
  }

  /**
   * At each start slurmctld queues batch jobs again that count as NODE_FAIL, and the leader of a
   * component that does, whether it runs or has ended.
   */
  private void nodeFailed(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean isNew = (was.jobState() & JobFlag.BASE_STATE) != JobState.NODE_FAIL.value();
    if (now.state() != JobState.NODE_FAIL || !isNew) {
      return;
    }
    boolean isAlone =
        HetGroups.isComponent(now)
            && state.jobs().get(now.hetJobId()).stream()
                .anyMatch(leader -> leader.state() != JobState.NODE_FAIL);
    if (isAlone) {
      // it stays requeueable: its leader could not start again without it
      saved.jobState((saved.jobState() & ~JobFlag.BASE_STATE) | JobState.FAILED.value());
    } else if (now.request().batch()) {
      inDetails(saved, details -> details.requeue(0));
    }
  }

  /**
   * The flag makes slurmctld treat an exit as a preemption. One that it has left over from an
   * earlier run would repeat this run.
   */
  private void graceTime(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean isChanged = Conversion.TIME.write(now.preemptTime()) != was.preemptTime();
    if ((isChanged || PreemptionPolicy.of(state).requeues(now))
        && Behaviour.EXITS_IN_GRACE_TIME_ARE_PREEMPTIONS.in(release)) {
      long flag = RequestFlag.GRACE_PREEMPT.bit();
      saved.bitFlags(
          (saved.bitFlags() & ~flag) | (PreemptionPolicy.isInGraceTime(state, now) ? flag : 0));
    }
  }

  /** slurmctld ends an allocation whose prolog seems to run since 1970, and runs its own anew. */
  private void prologs(Job now, SavedJob was, SavedJob.Builder saved, boolean own) {
    if (!JobLifecycle.isRunningOrGangSuspended(now)
        || (!own && AllocationExport.isSameRun(now, was))) {
      return;
    }
    saved.prologLaunchTime(
        now.reason() == JobReason.PROLOG ? Conversion.TIME.write(now.launchTime()) : 0);
    boolean runs =
        state.effectsOf(now.id()).stream()
            .anyMatch(effect -> effect.kind() == EffectKind.RUN_PROLOG);
    inDetails(saved, details -> details.prologRunning(runs ? 1 : 0));
  }

  /** slurmctld names it when the job is submitted, and its slurmstepd fails where none is named. */
  private void nameOutput(Job now, SavedJob.Builder saved) {
    String name = JobArrays.standardOutput(now, release);
    if (!Objects.equals(name, now.request().standardOutput())) {
      saved.details(saved.details().toBuilder().standardOutput(name).build());
    }
  }

  /** Devices are written anew where the job, its steps or its wishes are others. */
  private void gres(Job now, SavedJob was, SavedJob.Builder saved) {
    SavedJob next = saved.build();
    boolean held = !next.resources().equals(was.resources());
    if (held || !next.steps().equals(was.steps())) {
      saved.gresAllocated(GresExport.allocated(now, steps.counted(now)));
    }
    if (held || !SavedGres.asksTheSame(next, was)) {
      saved.gresRequested(GresExport.requested(now));
    }
  }

  /**
   * A launch that no node was sent has not been: the job waits again, with all components if it is
   * a heterogeneous one. It is held if a crashed slurmctld may have sent the script.
   */
  static Job settled(ClusterState state, Job job) {
    Job leader = HetGroups.isComponent(job) ? state.jobs().get(job.hetJobId()).orElse(job) : job;
    return JobLifecycle.isRunningOrGangSuspended(job) && isUnsent(leader)
        ? heldIfInDoubt(job)
            .state(JobState.PENDING)
            .stateFlags(0)
            .allocation(List.of())
            .heldLicenses(null)
            .batchHost(null)
            .prologNodes(List.of())
            .startTime(null)
            .suspendTime(null)
            .beforeSuspendSeconds(0)
            .endTime(null)
            .build()
        : job;
  }

  private static Job.Builder heldIfInDoubt(Job job) {
    return job.mayBeUnsent() && !Cron.isOf(job)
        ? job.toBuilder()
            .priority(0)
            .prioritySetByAdmin(true)
            .reason(JobReason.HELD_BY_USER)
            .stateDescription(DoubtfulHolds.UNSENT)
        : job.toBuilder();
  }

  /** A task that left the record of its array since that was saved. */
  SavedJob ofTask(Job now, SavedJob array) {
    return own(
        now,
        array.toBuilder().jobId(now.id()).arrayTasks(SavedArray.DEFAULT).databaseFlags(0).build(),
        0);
  }

  private static boolean isUnsent(Job job) {
    boolean isHeld = HetGroups.isLeader(job) && job.launchState() == LaunchState.NONE;
    return JobLifecycle.isRunningOrGangSuspended(job)
        && (job.launchState() == LaunchState.OWED
            || (job.request().batch() && (isHeld || JobLifecycle.isConfiguring(job))));
  }

  /** A job that slurmctld never saw. */
  SavedJob of(Job now) {
    SavedJob saved = own(now, unseen.blank(now, tres.size()), now.databaseIndex());
    try {
      return unseen.complete(now, saved);
    } catch (RuntimeException | StackOverflowError thrown) {
      failures.add(WITHOUT + "its environment", now.id(), now, thrown);
      return saved;
    }
  }

  /**
   * All of a job over a blank record. Its nodes were told no other id than the model has.
   *
   * @param known the id that slurmdbd has of it, or 0: then it gets one that is no other's
   */
  private SavedJob own(Job now, SavedJob blank, long known) {
    Sluid sluid =
        now.sluid().isNone() ? Sluid.of(clusterNumber, now.id(), now.submitTime()) : now.sluid();
    boolean isNumbered = Behaviour.CLUSTERS_HAVE_A_NUMBER.in(release);
    boolean isTold = isNumbered && AccountingSettings.recordsJobs(state.config());
    return of(now, blank, true).toBuilder()
        .databaseIndex(isNumbered && known == 0 ? sluid.value() : known)
        .sluid(Behaviour.SLUIDS_ARE_SAVED_APART.in(release) ? sluid.value() : 0)
        .databaseFlags(isTold ? DbdJobFlag.START_RECEIVED.bit() : 0)
        .build();
  }

  /** A start that slurmctld has not seen is called as its nodes were told. */
  private void sluid(Job now, SavedJob was, SavedJob.Builder saved) {
    if (Behaviour.CLUSTERS_HAVE_A_NUMBER.in(release)
        && !now.sluid().isNone()
        && !now.sluid().equals(JobImport.sluid(was))) {
      boolean isResized = !Sluid.ofDatabaseIndex(now.databaseIndex()).isNone();
      saved
          .databaseIndex(isResized ? now.databaseIndex() : now.sluid().value())
          .sluid(Behaviour.SLUIDS_ARE_SAVED_APART.in(release) ? now.sluid().value() : 0);
    }
  }

  /** Baton has told of each job that came without a record, unless that had ended. */
  private void told(Job now, SavedJob was, SavedJob.Builder saved) {
    if (Behaviour.CONTROLLERS_NUMBER_RECORDS.in(release)
        && AccountingSettings.recordsJobs(state.config())
        && !JobFacts.hasEnded(was)
        && saved.databaseIndex() == JobRecords.index(state, now)) {
      saved.databaseFlags(saved.databaseFlags() | DbdJobFlag.START_RECEIVED.bit());
    }
  }

  /**
   * slurmdbd asks once for the script of a digest that it is told, and slurmctld sends it under the
   * digest that is saved, or not at all. So Baton's is saved where there is none, and where Baton's
   * word of a new record may still be queued.
   */
  private void digests(Job now, SavedJob was, SavedJob.Builder saved) {
    boolean mayBeQueued = now.databaseIndex() == 0 || saved.resizeTime() != was.resizeTime();
    String script = JobRecords.scriptDigest(state, now);
    if (script != null && (mayBeQueued || was.details().scriptHash() == null)) {
      inDetails(saved, details -> details.scriptHash(script));
    }
    String environment = JobRecords.environmentDigest(state, now);
    if (environment != null && (mayBeQueued || was.details().environmentHash() == null)) {
      inDetails(saved, details -> details.environmentHash(environment));
    }
  }

  /** True if it runs with a limit that it did not ask for. */
  private static boolean isGivenLimit(Job job) {
    return job.startTime() != null
        && job.timeLimitMinutes() != NoVal.NO_VAL
        && job.request().timeLimitMinutes() == NoVal.NO_VAL;
  }
}
