package baton.controller.check;

import baton.controller.check.StepBook.Part;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Holds the steps in the state against what sruns and nodes really do. It knows a step by the port
 * of its request, because step ids repeat in each run of a job.
 */
public final class StepAudit {
  private static final long CLOCKS_SECONDS = 8;

  private record Name(long job, long step) {}

  private record Run(long job, int restartCount) {}

  private final BiConsumer<String, String> found;
  private final LongSupplier nowSeconds;
  private final StepProgress progress;
  private final Map<Integer, SrunBook> sruns = new TreeMap<>();
  private final Map<Integer, StepBook> steps = new TreeMap<>();
  private final Map<Run, Set<Long>> givenIds = new HashMap<>();
  private final Set<Name> signalled = new HashSet<>();
  private ClusterState state;
  private int starts;
  private int waits;

  StepAudit(BiConsumer<String, String> found, LongSupplier nowSeconds) {
    this.found = found;
    this.nowSeconds = nowSeconds;
    this.progress = new StepProgress(found);
  }

  /** How often a node has started the tasks of a step. */
  public int starts() {
    return starts;
  }

  /** How often an srun has asked again. */
  public int waits() {
    return waits;
  }

  // --- what users and sruns do ---

  /** An srun is about to ask for its step, and listens at a new port. */
  public void asks(SrunBook srun, int port) {
    waits += srun.port == 0 ? 0 : 1;
    srun.port = port;
    sruns.put(port, srun);
  }

  public void granted(SrunBook srun, long stepId) {
    srun.hasStep = true;
    StepBook step = steps.get(srun.port);
    if (step == null || step.key.stepId() != stepId) {
      found.accept("step", srun + " is given step " + stepId + ", which is in no log");
    }
  }

  public void exited(SrunBook srun) {
    srun.port = 0;
  }

  /** srun could not launch on a node. It reports that part's end and kills the rest. */
  public void disowned(int port, String node) {
    steps.get(port).parts.get(node).isDisowned = true;
    steps.get(port).mayBeKilled = true;
  }

  /**
   * A user is about to send a deadly signal, which cannot name a run.
   *
   * @param stepId NO_VAL for all steps
   */
  public void signalAsked(long job, long stepId) {
    signalled.add(new Name(job, stepId));
  }

  // --- what controllers do ---

  void check(ClusterState before, ClusterState after) {
    state = after;
    for (Step step : after.steps().values()) {
      checkJobOf(step);
      if (step.state() != JobState.PENDING && !steps.containsKey(step.request().port())) {
        created(step);
      }
    }
    for (StepBook step : steps.values()) {
      Step old = recordOf(before, step);
      if (old != null) {
        follow(step, before, old);
      }
      step.parts.forEach((node, part) -> checkIsKnown(step, node, part));
      step.parts.forEach((node, part) -> part.isUnseen |= part.isPresent && isUnseen(step, node));
    }
  }

  /**
   * Before a restart only the batch host is asked. Another node may have been unable to register.
   */
  private boolean isUnseen(StepBook step, String node) {
    Job job = state.jobs().get(step.key.jobId()).orElse(null);
    return job != null
        && isActive(job)
        && job.restartCount() > step.srun.run
        && job.launchState() == LaunchState.OWED
        && !coresOf(job, node).isEmpty()
        && !NodeName.of(node).equals(job.batchHost())
        && state.nodes().require(NodeName.of(node)).registration().stream()
            .allMatch(last -> last.madeAt().isBefore(job.submitTime()));
  }

  private boolean hasUnseenNamesake(StepBook step) {
    return steps.values().stream()
        .filter(old -> old.key.equals(step.key))
        .flatMap(old -> old.parts.values().stream())
        .anyMatch(part -> part.isUnseen && part.isPresent);
  }

  static Step recordOf(ClusterState state, StepBook step) {
    return state
        .steps()
        .get(step.key)
        .filter(one -> one.request().port() == step.port)
        .orElse(null);
  }

  private void checkJobOf(Step step) {
    SrunBook srun = sruns.get(step.request().port());
    Job job = state.jobs().get(step.jobId()).orElse(null);
    if (job == null || !(isActive(job) || isCompleting(job))) {
      found.accept("step", "the step of " + srun + " outlives its job in the state");
    } else if (isActive(job) && job.restartCount() != srun.run) {
      found.accept("step", srun + " has a step in run " + job.restartCount());
    }
  }

  private void created(Step step) {
    SrunBook srun = sruns.get(step.request().port());
    StepBook book = new StepBook(srun, step);
    if (!givenIds
        .computeIfAbsent(new Run(srun.job, srun.run), run -> new HashSet<>())
        .add(step.stepId())) {
      found.accept("step", "the id of " + book + " is given twice");
    }
    Job job = jobOf(state, srun);
    if (job == null || job.state() != JobState.RUNNING) {
      found.accept("step", book + " is made while its job does not run");
      return;
    }
    for (StepShare share : step.shares()) {
      BitSet foreign = share.cores().toBitSet();
      foreign.andNot(coresOf(job, share.node().value()));
      if (!foreign.isEmpty() || share.cores().cardinality() == 0) {
        found.accept("I3", book + " gets cores " + share.cores() + " of " + share.node());
      }
    }
    if (hasUnseenNamesake(book)) {
      book.parts.values().forEach(part -> part.isDisowned = true);
    }
    steps.put(book.port, book);
  }

  /** Checks what a command has done to a step. */
  private void follow(StepBook step, ClusterState before, Step old) {
    Job job = jobOf(state, step.srun);
    if (job == null) {
      return;
    }
    Job earlier = before.jobs().require(job.id());
    if (earlier.state() == JobState.SUSPENDED && job.state() == JobState.RUNNING) {
      step.suspendedSeconds +=
          job.suspendTime().getEpochSecond() - earlier.suspendTime().getEpochSecond();
    }

    Step now = recordOf(state, step);
    if (now != null && now.state() == JobState.TIMEOUT && !step.isTimedOut) {
      step.isTimedOut = true;
      long ran = nowSeconds.getAsLong() - step.startSeconds - step.suspendedSeconds;
      long limit = step.srun.wish.limitMinutes() * 60L;
      if (limit == 0 || ran < limit - CLOCKS_SECONDS) {
        found.accept("kill", step + " times out after " + ran + " s");
      }
    }
    for (int i = 0; i < step.nodes.size(); i++) {
      String node = step.nodes.get(i);
      Part part = step.parts.get(node);
      part.isLost |= coresOf(job, node).isEmpty();
      boolean isAbandoned = !step.isHeld() && !part.runs;
      if (!hasExited(old, i)
          && hasExited(now, i)
          && !(part.isOver || part.isDisowned || part.isLost || isAbandoned)) {
        found.accept("step", step + " counts as ended on " + node + ", where it is not");
      }
    }
  }

  static boolean hasExited(Step step, int node) {
    return step == null || (step.exitedNodes() != null && step.exitedNodes().toBitSet().get(node));
  }

  /** Running tasks need a job that holds their node, or a fence that will end them. */
  private void checkIsKnown(StepBook step, String node, Part part) {
    if (!part.runs) {
      return;
    }
    JobId id = step.key.jobId();
    NodeName name = NodeName.of(node);
    Job active = jobOf(state, step.srun);
    boolean isKnown =
        (active != null && !coresOf(active, node).isEmpty())
            || state.jobs().get(id).filter(job -> job.completingNodes().contains(name)).isPresent()
            || state.effectsOf(id).stream()
                .anyMatch(
                    owed -> owed.kind() == EffectKind.ABORT_JOB && owed.nodes().contains(name))
            || NodeFlag.POWERING_DOWN.isIn(state.nodes().require(name).flags());
    if (!isKnown) {
      found.accept("step", step + " outlives its job on " + node);
    }
  }

  /** The job, if the run that started this srun is running or suspended; else null. */
  static Job jobOf(ClusterState state, SrunBook srun) {
    return state
        .jobs()
        .get(JobId.of(srun.job))
        .filter(job -> isActive(job) && job.restartCount() == srun.run)
        .orElse(null);
  }

  private static boolean isActive(Job job) {
    return job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED;
  }

  private static boolean isCompleting(Job job) {
    return JobFlag.COMPLETING.isIn(job.stateFlags());
  }

  static BitSet coresOf(Job job, String node) {
    return job.allocation().get(0).nodes().stream()
        .filter(share -> share.node().value().equals(node))
        .map(share -> share.cores().toBitSet())
        .findFirst()
        .orElseGet(BitSet::new);
  }

  // --- what nodes do ---

  /** {@code cores} are those of the credential. */
  public void tasksStarted(int port, String node, BitSet cores) {
    starts++;
    StepBook step = steps.get(port);
    Part part = step.parts.get(node);
    for (StepBook other : steps.values()) {
      Part there = other.parts.get(node);
      if (there != null
          && there.runs
          && there.cores.intersects(cores)
          && other.srun.job == step.srun.job
          && isExclusive(step, part)
          && isExclusive(other, there)) {
        found.accept("I3", step + " starts on cores " + cores + " of " + node + " beside " + other);
      }
    }
    part.cores = cores;
    part.runs = true;
    part.isPresent = true;
    checkIsKnown(step, node, part);
  }

  private static boolean isExclusive(StepBook step, Part part) {
    return !step.srun.wish.overlaps() && !part.isDisowned && !part.isLost;
  }

  /** Tasks have ended by themselves, or their slurmstepd could not start them. */
  public void tasksEnded(int port, String node) {
    Part part = steps.get(port).parts.get(node);
    part.runs = false;
    part.isOver = true;
    part.isPresent = true;
  }

  /** Tasks were ended because a controller said so. */
  public void tasksKilled(int port, String node) {
    StepBook step = steps.get(port);
    tasksEnded(port, node);
    Job job = jobOf(state, step.srun);
    boolean hasCause =
        job == null
            || job.preemptTime() != null
            || step.mayBeKilled
            || step.isTimedOut
            || signalled.contains(new Name(step.srun.job, step.key.stepId()))
            || signalled.contains(new Name(step.srun.job, NoVal.NO_VAL))
            || step.parts.get(node).isLost
            || (step.hasLostANode() && !step.srun.wish.noKill());
    if (!hasCause) {
      found.accept("kill", step + " is killed on " + node + " unasked");
    }
  }

  /** srun has found that tasks died with their node, and kills the rest even with --no-kill. */
  public void foundDead(int port) {
    steps.get(port).mayBeKilled = true;
  }

  public void gotTimeLimit(int port, String node) {
    steps.get(port).parts.get(node).gotTimeLimit = true;
  }

  /** A slurmstepd has reported its step's end, and exits. */
  public void stepdExited(int port, String node) {
    steps.get(port).parts.get(node).isPresent = false;
  }

  void nodeDied(String node) {
    for (StepBook step : steps.values()) {
      Part part = step.parts.get(node);
      if (part != null) {
        part.isLost = true;
        part.runs = false;
        part.isPresent = false;
      }
    }
  }

  // --- after healing ---

  void healthyFor(long nanos) {
    if (state != null) {
      List<SrunBook> waiting = sruns.values().stream().distinct().filter(SrunBook::waits).toList();
      progress.check(state, steps.values(), waiting, nanos);
    }
  }

  void judge() {
    if (state != null && !state.steps().isEmpty()) {
      found.accept("live", "steps are left: " + state.steps().keys());
    }
  }
}
