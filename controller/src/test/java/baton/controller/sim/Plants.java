package baton.controller.sim;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** The bugs that are planted, each of which must be found. */
enum Plants {
  /** A disk says that it has synced and has not. */
  SKIP_FSYNC(10, SkippedFsync::new),
  /** Entries of another leader are taken for a repeat of those that wait for a slow disk. */
  REPEATED_APPEND(88, RepeatedAppend::new),
  /** Applying a submission reads the clock of the machine. */
  APPLY_READS_CLOCK(1, ApplyPlants.ReadsClock::new),
  /** What a plan says is done, whether or not it still fits. */
  PLAN_NOT_VALIDATED(2, ApplyPlants.PlanNotValidated::new),
  /** Who asks for GPUs gets the first ones of a node, whoever has them. */
  DEVICES_GIVEN_TWICE(26, ApplyPlants.DevicesGivenTwice::new),
  /** A launch that may have arrived is given up without a word to the node. */
  LAUNCH_NOT_FENCED(6, ChannelPlants.LaunchNotFenced::new),
  /** What a node had of a job when it was given up goes on there. */
  ABORT_NOT_SENT(1737, ChannelPlants.AbortNotSent::new),
  /** A launch whose answer was lost is taken for one that did not arrive, and sent again. */
  LOST_ANSWER_IS_REFUSAL(2122, ChannelPlants.LostAnswerIsRefusal::new),
  /** A submission is answered as soon as the leader has made up its mind. */
  ACKNOWLEDGED_BEFORE_COMMIT(2, LogPlants.AcknowledgedBeforeCommit::new),
  /** A leader that was deposed goes on, and takes for committed what it cannot commit. */
  DEPOSED_LEADER_LAUNCHES(11, LogPlants.DeposedLeaderLaunches::new),
  /** A leader acts without a proof that it still leads (ADR 0035). */
  LEAD_NOT_PROVEN(54, LogPlants.LeadNotProven::new),
  /** A leader takes the one before it for ended, which lives and has a launch under way. */
  SENDER_TAKEN_FOR_ENDED(4664, LogPlants.SenderTakenForEnded::new),
  /** What is under way of a launch comes to its node though its sender has ended. */
  LAUNCH_OUTLIVES_SENDER(
      736,
      () ->
          new Plant() {
            @Override
            public boolean resetsLaunches() {
              return false;
            }
          }),
  /** The end of a script is applied once more, some entries later. */
  COMPLETION_APPLIED_TWICE(1, ApplyPlants.CompletionAppliedTwice::new),
  /** A start of the controllers counts job ids anew from what is there. */
  JOB_ID_REUSED(99, ApplyPlants.JobIdReused::new),
  /** The end of a job frees its cores at once, whatever its nodes still do. */
  EPILOG_NOT_AWAITED(1, ApplyPlants.EpilogNotAwaited::new),
  /** Nodes are not told to suspend, so two scripts use the same cores. */
  SUSPEND_LOST(13, () -> new ChannelPlants.OrderLost(true)),
  /** Nodes are not told to resume. */
  RESUME_LOST(1, () -> new ChannelPlants.OrderLost(false)),
  /** Jobs share cores, and take no turns. */
  CORES_USED_TWICE(2, TierPlant::withoutGang),
  /** Lower tiers preempt higher ones. */
  TIERS_REVERSED(1, TierPlant::reversed),
  /** A victim is killed without its grace time. */
  GRACE_SKIPPED(8, TierPlant::withoutGrace),
  /** Only the first leader runs SuspendProgram. */
  SUSPEND_PROGRAM_LOST(8, () -> new ProgramPlants.ProgramLost(Feature.POWER, PowerShape.SUSPEND)),
  /** Only the first leader runs ResumeProgram. */
  RESUME_PROGRAM_LOST(5, () -> new ProgramPlants.ProgramLost(Feature.POWER, PowerShape.RESUME)),
  /** SuspendProgram gets all nodes, whichever are due. */
  ALL_NODES_SUSPENDED(1, ProgramPlants.AllNodesSuspended::new),
  /** A heterogeneous job's script starts while other components' nodes boot. */
  COMPONENTS_NOT_AWAITED(1, ApplyPlants.ComponentsNotAwaited::new),
  /** The other components run on when the script has ended. */
  COMPONENTS_LEFT_RUNNING(2, ApplyPlants.ComponentsLeftRunning::new),
  /** Exclusive steps get CPUs that others have. */
  STEP_CPUS_NOT_COUNTED(1, ApplyPlants.StepCpusNotCounted::new),
  /** A step ends when the first of its nodes reports. */
  STEP_ENDS_WITH_ONE_NODE(11, ApplyPlants.StepEndsWithOneNode::new),
  /** scancel for one step kills the others too. */
  ALL_STEPS_SIGNALLED(1, ApplyPlants.AllStepsSignalled::new),
  /** An earlier run's PrologSlurmctld counts for the next. */
  PROLOG_NOT_REPEATED(1, ProgramPlants.PrologNotRepeated::new),
  /** Only the first leader runs EpilogSlurmctld. */
  EPILOG_PROGRAM_LOST(
      2, () -> new ProgramPlants.ProgramLost(Feature.CTLD_SCRIPTS, CtldScripts.EPILOGS.get(0))),
  /** Entries for another term are applied too. */
  STAMP_NOT_CHECKED(
      891,
      () ->
          new Plant() {
            @Override
            public boolean checksStamps() {
              return false;
            }
          });

  @SuppressWarnings("ImmutableEnumChecker") // constructors without state
  private final Supplier<Plant> maker;

  private final long seed;

  Plants(long seed, Supplier<Plant> maker) {
    this.seed = seed;
    this.maker = maker;
  }

  /** The first seed that found it when this was written: where to look first. */
  long seed() {
    return seed;
  }

  Plant make() {
    return maker.get();
  }

  /** As it is named on a command line. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<Plants> named(String word) {
    return Arrays.stream(values()).filter(plant -> plant.word().equals(word)).findFirst();
  }
}
