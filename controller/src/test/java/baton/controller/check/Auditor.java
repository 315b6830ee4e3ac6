package baton.controller.check;

import baton.controller.apply.change.Reply;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.snapshot.LogPosition;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Checks the invariants of a cluster by what was told to users, what nodes really run, and what
 * every replica makes of each entry. It keeps its own books, and takes from the state no more than
 * what was decided. The first violation is kept. One thread.
 */
public final class Auditor {
  private static final long COMPLETING = 0x8000;
  private static final long NANOS = 1_000_000_000;

  /** How far two clocks are apart at most. */
  private static final long CLOCKS_SECONDS = 8;

  /** How long a node of a healthy cluster may lag behind a suspension or a resumption. */
  private static final long LAG_NANOS = 100 * NANOS;

  private final Tiers tiers;
  private final PreemptionAudit preemption;
  private final PowerAudit power = new PowerAudit(this::found);
  private final StepAudit steps;
  private final LongSupplier now;
  private final long startSeconds;
  private final long memoryOfNode;
  private final StateBook states = new StateBook();
  private final Map<Long, JobBook> jobs = new TreeMap<>();
  private final Map<String, NodeBook> nodes = new TreeMap<>();
  private final Map<String, Set<Long>> idsOfToken = new HashMap<>();
  private final Map<String, Integer> tasksOfToken = new HashMap<>();
  private final Map<Long, String> acknowledged = new TreeMap<>();
  private final Set<String> cancelAsked = new HashSet<>();
  private final Set<String> requeueAsked = new HashSet<>();
  private final HetAudit het = new HetAudit(this::found, cancelAsked::contains);
  private final CtldScriptAudit ctldScripts = new CtldScriptAudit(this::found, this::isEndAsked);
  private final Set<Long> present = new HashSet<>();
  private Violation violation;
  private ClusterState last;
  private int scripts;
  private int suspensions;

  /**
   * @param now the time, in nanoseconds
   * @param startSeconds what clocks show when that is 0, in seconds of the epoch
   * @param memoryOfNode MiB that each node has
   */
  public Auditor(LongSupplier now, long startSeconds, long memoryOfNode, Tiers tiers) {
    this.tiers = tiers;
    this.preemption = new PreemptionAudit(tiers, this::found);
    this.steps = new StepAudit(this::found, () -> startSeconds + now.getAsLong() / NANOS);
    this.now = now;
    this.startSeconds = startSeconds;
    this.memoryOfNode = memoryOfNode;
  }

  /** The first thing that was wrong; null while nothing is. */
  public Violation violation() {
    return violation;
  }

  /** Something is wrong. */
  public void found(String invariant, String what) {
    if (violation == null) {
      violation = new Violation(invariant, what);
    }
  }

  public PowerAudit power() {
    return power;
  }

  public HetAudit het() {
    return het;
  }

  public StepAudit steps() {
    return steps;
  }

  public CtldScriptAudit ctldScripts() {
    return ctldScripts;
  }

  /** Scripts that were started. */
  public int scripts() {
    return scripts;
  }

  /** Runs that preemption has ended. */
  public int preemptions() {
    return preemption.preemptions();
  }

  /** How often a job started beside another partition's on its cores. */
  public int borrowings() {
    return preemption.borrowings();
  }

  /** How often a node has stopped a script. */
  public int suspensions() {
    return suspensions;
  }

  /** Jobs that users were told of. */
  public int acknowledged() {
    return acknowledged.size();
  }

  /** Index of the newest entry that was applied anywhere; -1 for none. */
  public long newestIndex() {
    return states.newest();
  }

  /** The state after the newest entry that was applied anywhere. */
  public ClusterState newest() {
    return last;
  }

  // --- what users do ---

  /** A user is about to submit something under a name of its own, with that many tasks. */
  public void submitting(String token, int tasks) {
    tasksOfToken.put(token, tasks);
    idsOfToken.put(token, new HashSet<>());
  }

  /** A user was told that his job is accepted. */
  public void acknowledged(String token, long id) {
    JobBook book = jobs.get(id);
    if (book == null) {
      found("I1", "job " + id + " (" + token + ") was acknowledged and is in no log");
    } else if (!book.token.equals(token)) {
      found("I5", book + " was acknowledged to who submitted " + token);
    }
    acknowledged.put(id, token);
  }

  /** A user is about to cancel a job, or all tasks of its array. */
  public void cancelAsked(long id) {
    JobBook book = jobs.get(id);
    if (book != null) {
      cancelAsked.add(book.token);
    }
  }

  /** A user is about to requeue a job, or all tasks of its array. */
  public void requeueAsked(long id) {
    JobBook book = jobs.get(id);
    if (book != null) {
      requeueAsked.add(book.token);
    }
  }

  /** An operator is about to suspend a job, with all its tasks or components. */
  public void suspendAsked(String token) {
    het.together(token).forEach(preemption::suspendAsked);
  }

  // --- what controllers do ---

  /** A controller has applied one command of an entry. */
  public void commandApplied(LogPosition position, ClusterState before, ClusterState after) {
    if (position.index() <= states.newest()) {
      return;
    }
    power.check(before, after);
    het.check(before, after);
    steps.check(before, after);
    if (tiers.preempts()) {
      preemption.check(before, after);
    }
    ctldScripts.check(position.term(), after);
  }

  /**
   * A controller sends the launch of a run. If it leads the term in which the run ended, and has
   * not applied that yet, it may: the job's termination comes from the same controller, and later.
   *
   * @param seen the term that it leads, or 0, and the last entry that it has applied
   */
  public void launchSent(String controller, LogPosition seen, long id, int restartCount) {
    JobBook book = jobs.get(id);
    if (book == null) {
      found("I9", controller + " launches job " + id + ", which is in no log");
      return;
    }
    het.launchSent(book, restartCount);
    ctldScripts.launchSent(id, restartCount);
    boolean behind = seen.term() == states.newestTerm() && seen.index() < states.newest();
    if (!runs(book, restartCount) && !behind) {
      found("I9", controller + " launches run " + restartCount + " of " + book + ", which is over");
    }
    String first = book.senders.putIfAbsent(restartCount, controller);
    if (first != null && !first.equals(controller)) {
      found("I9", book + " is launched by " + first + " and by " + controller);
    }
  }

  /** A controller has applied an entry. */
  @SuppressWarnings("ReferenceEquality") // tables that are the same need not be looked at again
  public void applied(LogPosition position, List<Reply> replies, ClusterState state) {
    boolean first = position.index() > states.newest();
    String differs = states.applied(position, replies, state);
    if (differs != null) {
      found("I4", differs);
    }
    if (first) {
      if (last == null || last.jobs() != state.jobs() || last.nodes() != state.nodes()) {
        look(state);
      }
      last = state;
    }
  }

  /** Checks at the end that all replicas are the same. */
  public void compare(String who, LogPosition position, ClusterState state) {
    if (position.index() != states.newest()) {
      found("live", who + " is at " + position + ", the newest entry is " + states.newest());
    } else if (StateBook.digest(state) != StateBook.digest(last)) {
      found("I4", who + " has another state at " + position);
    }
  }

  private void look(ClusterState state) {
    Map<String, BitSet> cores = new HashMap<>();
    Map<String, Long> memory = new HashMap<>();
    Set<String> devices = new HashSet<>();
    Set<Long> there = new HashSet<>();
    for (Job job : state.jobs().values()) {
      there.add(job.id().value());
      take(state, job);
      count(job, cores, memory, devices);
    }
    ClusterLicenses.all(state)
        .counts()
        .forEach((name, count) -> {
          if (state.index().licenses().get(name).orElse(0L) > count) {
            found("I3", "more licences of " + name + " are given out than there are");
          }
        });
    for (Long id : present) {
      if (!there.contains(id) && !jobs.get(id).isFinished()) {
        found("I1", jobs.get(id) + " is gone and had not ended");
      }
    }
    present.clear();
    present.addAll(there);
    for (Node node : state.nodes().values()) {
      if (node.baseState() == NodeState.DOWN) {
        book(node.name().value()).uses.forEach(use -> use.orphan = true);
      }
    }
    // a node may be given up and come back within an entry
    for (Effect effect : state.effects().values()) {
      if (effect.kind() == EffectKind.ABORT_JOB) {
        for (NodeName node : effect.nodes()) {
          // one that rejects credentials keeps its scripts, so its fence excuses no second run
          Node fenced = state.nodes().require(node);
          if (!fenced.rejecting() || fenced.baseState() == NodeState.DOWN) {
            book(node.value()).giveUp(effect.jobId().value());
          }
        }
      }
    }
  }

  private void take(ClusterState state, Job job) {
    long id = job.id().value();
    JobBook book = jobs.get(id);
    String token = job.request().name();
    if (book == null) {
      book = new JobBook(id, token);
      jobs.put(id, book);
      Set<Long> ids = idsOfToken.computeIfAbsent(token, name -> new HashSet<>());
      ids.add(id);
      if (ids.size() > tasksOfToken.getOrDefault(token, 1)) {
        found("I5", token + " was submitted once and is there as jobs " + ids);
      }
    } else if (!book.token.equals(token) || (!present.contains(id) && book.isFinished())) {
      found("I5", "the id of " + book + " is given again, to " + token);
    }
    if (job.restartCount() < book.restartCount) {
      found("I5", book + " is in run " + job.restartCount() + " after " + book.restartCount);
    }
    boolean suspended = job.state() == JobState.SUSPENDED;
    if ((suspended || job.state() == JobState.RUNNING) && !book.isActive()) {
      book.runningSinceNanos = nanosOf(job.startTime());
      book.nodeFailed = false;
    }
    takeBoot(book, job);
    if (suspended && book.state != JobState.SUSPENDED) {
      book.suspendedSinceNanos = now.getAsLong();
    } else if (job.state() == JobState.RUNNING && book.state == JobState.SUSPENDED) {
      // only the time that was certainly suspended, by any controller's clock
      book.runningSinceNanos +=
          nanosOf(job.suspendTime()) - book.suspendedSinceNanos - CLOCKS_SECONDS / 2 * NANOS;
    }
    if (!job.allocation().isEmpty()) {
      for (NodeAllocation share : job.allocation().get(0).nodes()) {
        Node node = state.nodes().get(share.node()).orElse(null);
        book.nodeFailed |= node == null || node.baseState() == NodeState.DOWN;
      }
    }
    book.nodeFailed |= job.failedNode() != null;
    if (job.timeLimitMinutes() != NoVal.INFINITE && job.timeLimitMinutes() != NoVal.NO_VAL) {
      book.limitSeconds = job.timeLimitMinutes() * 60;
    }
    book.mayRunAgain = job.request().requeue();
    // whoever releases it takes the risk
    book.hasStarted &= !DoubtfulHolds.isOn(job);
    book.state = job.state();
    book.restartCount = job.restartCount();
  }

  /** A job's time begins when its nodes are up. */
  private void takeBoot(JobBook book, Job job) {
    if (book.awaitsBoot && job.state() == JobState.TIMEOUT && !isInteractive(book)) {
      found("kill", book + " times out while its nodes boot");
    } else if (book.awaitsBoot && job.state() == JobState.RUNNING) {
      book.runningSinceNanos = nanosOf(job.startTime());
    }
    book.awaitsBoot =
        job.state() == JobState.RUNNING && JobFlag.POWER_UP_NODE.isIn(job.stateFlags());
  }

  /** An entry may be committed long after it was made, when all controllers were away. */
  private long nanosOf(Instant logged) {
    return Math.min(now.getAsLong(), (logged.getEpochSecond() - startSeconds) * NANOS);
  }

  /** Counts what is given out, by the jobs alone. */
  private void count(
      Job job, Map<String, BitSet> cores, Map<String, Long> memory, Set<String> devices) {
    boolean active = job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED;
    boolean completing = (job.stateFlags() & COMPLETING) != 0;
    if (job.allocation().isEmpty() || !(active || completing)) {
      return;
    }
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      if (completing && !job.completingNodes().contains(share.node())) {
        continue;
      }
      String node = share.node().value();
      BitSet taken = cores.computeIfAbsent(node, name -> new BitSet());
      BitSet more = share.cores().toBitSet();
      // with tiers, PreemptionAudit checks each pair of jobs
      if (!tiers.preempts() && taken.intersects(more)) {
        found("I3", "cores " + more + " of " + node + " are given to job " + job.id() + " too");
      }
      taken.or(more);
      if (memory.merge(node, share.memoryMiB(), Long::sum) > memoryOfNode) {
        found("I3", "more memory of " + node + " is given out than it has");
      }
      for (HeldGres gres : share.gres()) {
        String kind = gres.name() + " of " + node;
        if (gres.devices() == null || gres.devices().cardinality() != gres.count()) {
          found("I3", job.id() + " has " + gres.count() + " " + kind + ", and not as many devices");
        } else if (!gres.devices().indices().allMatch(i -> devices.add(kind + " " + i))) {
          found("I3", kind + " " + gres.devices() + " is given to job " + job.id() + " too");
        }
      }
    }
  }

  // --- what nodes do ---

  private NodeBook book(String node) {
    return nodes.computeIfAbsent(node, NodeBook::new);
  }

  public void scriptStarted(String node, long id, int restartCount, BitSet cores, long memoryMiB) {
    scripts++;
    JobBook job = jobs.get(id);
    if (job == null) {
      found("I2", "the script of job " + id + " starts on " + node + ", which is in no log");
      return;
    }
    if (job.starts.merge(restartCount, 1, Integer::sum) > 1) {
      found("I2", "the script of " + job + ", run " + restartCount + ", is started again");
    }
    if (job.hasStarted && !job.mayRunAgain) {
      found("I2", "the script of " + job + " starts again despite --no-requeue");
    }
    job.hasStarted = true;
    // a node that was given up with a launch in hand may be out of reach: nobody can keep it back
    boolean orphan = restartCount < job.restartCount && book(node).hasGivenUp(id);
    for (NodeBook other : nodes.values()) {
      for (NodeBook.Use use : other.uses) {
        boolean apart = orphan && !other.name.equals(node);
        if (use.job == id && !use.over && !use.orphan && !apart) {
          found(
              "I2",
              job + ", run " + restartCount + ", starts while run " + use.restartCount + " runs");
        }
      }
    }
    NodeBook.Use next = new NodeBook.Use(id, restartCount, cores, memoryMiB);
    NodeBook.Use way = book(node).inTheWay(next, memoryOfNode, preemption::mayShare);
    if (way != null) {
      found(
          "I3",
          job + " starts on cores " + cores + " of " + node + ", where job " + way.job + " is");
    }
    next.orphan = orphan;
    book(node).uses.add(next);
  }

  /** A node has stopped a running script, or continued a stopped one. */
  public void scriptSwitched(String node, long id, int restartCount, boolean stopped) {
    suspensions += stopped ? 1 : 0;
    NodeBook.Use use = book(node).find(id, restartCount);
    use.stopped = stopped;
    use.astrayNanos = 0;
    use.crowdedNanos = 0;
  }

  /** Time has passed without faults, so nodes must catch up with the state. */
  public void healthyFor(long nanos) {
    steps.healthyFor(nanos);
    for (NodeBook node : nodes.values()) {
      for (NodeBook.Use use : node.uses) {
        JobBook job = jobs.get(use.job);
        // without gang scheduling, scontrol resume runs a job beside those that got its cores
        use.crowdedNanos = node.isCrowded(use, this::takesTurns) ? use.crowdedNanos + nanos : 0;
        if (use.crowdedNanos > LAG_NANOS) {
          found("I3", job + " keeps running on another script's cores of " + node.name);
        }
        if (!use.over
            && runs(job, use.restartCount)
            && use.stopped != (job.state == JobState.SUSPENDED)) {
          use.astrayNanos += nanos;
        }
        if (use.astrayNanos > LAG_NANOS) {
          String fact = use.stopped ? "stays stopped" : "keeps running";
          found("suspend", job + " is " + job.state + ", and " + fact + " on " + node.name);
        }
      }
    }
  }

  private boolean takesTurns(NodeBook.Use use) {
    return tiers.hasGang() && het.together(jobs.get(use.job).token).size() == 1;
  }

  /** A script has ended by itself. */
  public void scriptEnded(String node, long id, int restartCount, int exitCode) {
    end(node, id, restartCount);
    JobBook job = jobs.get(id);
    if (job != null) {
      job.exits.put(restartCount, exitCode);
    }
  }

  /** A script was ended because a controller said so. */
  public void scriptKilled(String node, long id, int restartCount) {
    NodeBook.Use use = end(node, id, restartCount);
    JobBook job = jobs.get(id);
    if (job == null) {
      return;
    }
    if (runs(job, restartCount) && (use == null || !use.orphan)) {
      found("kill", job + ", run " + restartCount + ", is killed on " + node + " while it counts");
    }
    boolean timeIsUp =
        now.getAsLong() - job.runningSinceNanos >= (job.limitSeconds - CLOCKS_SECONDS) * NANOS;
    boolean orphan = use != null && use.orphan;
    if (!(isEndAsked(id, restartCount) || job.nodeFailed || orphan || timeIsUp)) {
      found("kill", job + ", run " + restartCount + ", is killed on " + node + " unasked");
    }
  }

  /** Whether a user or preemption has asked for the end of a run. */
  private boolean isEndAsked(long id, int restartCount) {
    JobBook job = jobs.get(id);
    return preemption.isPreempted(id, restartCount)
        || (job != null && (cancelAsked.contains(job.token) || requeueAsked.contains(job.token)));
  }

  /** Whether the cluster means this run to be running or suspended. */
  private static boolean runs(JobBook job, int restartCount) {
    return job.isActive() && job.restartCount == restartCount;
  }

  private NodeBook.Use end(String node, long id, int restartCount) {
    NodeBook.Use use = book(node).find(id, restartCount);
    if (use != null) {
      use.over = true;
    }
    return use;
  }

  /** A node has cleaned up after a job. */
  public void cleaned(String node, long id) {
    book(node).uses.removeIf(use -> use.job == id && use.over);
  }

  /** A node has died, and all that ran there. */
  public void nodeDied(String node) {
    book(node).uses.forEach(use -> lost(use.job));
    book(node).uses.clear();
    steps.nodeDied(node);
  }

  /** A node has lost a job that it had taken, and has not started its script. */
  public void lost(long id) {
    JobBook job = jobs.get(id);
    if (job != null) {
      job.nodeFailed = true;
    }
  }

  // --- the end ---

  /** Everything has had its time: judges how each job ended. */
  public void judge() {
    for (Map.Entry<Long, String> each : acknowledged.entrySet()) {
      JobBook job = jobs.get(each.getKey());
      if (job == null) {
        found("I1", "job " + each.getKey() + " was acknowledged and is in no log");
      }
    }
    jobs.values().forEach(this::judge);
    steps.judge();
  }

  private void judge(JobBook job) {
    if (!job.isFinished()) {
      found("live", job + " is " + job.state + " for ever");
    } else if (het.isFollower(job.token)) {
      return; // HetAudit has held its end against its leader's
    } else if (job.state == JobState.CANCELLED
        && !cancelAsked.contains(job.token)
        && !ctldScripts.isCancelledByProlog(job.id)) {
      found("kill", job + " was cancelled by nobody");
    } else if (job.state == JobState.COMPLETE && !isInteractive(job)) {
      Integer exit = job.exits.get(job.restartCount);
      if (exit == null || exit != 0) {
        found("lost", job + " counts as complete, its script ended with " + exit);
      }
    } else if (job.state == JobState.FAILED
        && !isInteractive(job)
        && job.exits.getOrDefault(job.restartCount, 0) == 0) {
      found("lost", job + " counts as failed, and its script has not");
    } else if (job.state == JobState.PREEMPTED
        && !preemption.isPreempted(job.id, job.restartCount)) {
      found("preempt", job + " was preempted without having run");
    } else if (job.state == JobState.NODE_FAIL && !job.nodeFailed) {
      found("lost", job + " counts as lost with a node, and none was");
    }
  }

  private static boolean isInteractive(JobBook job) {
    return job.token.startsWith("salloc");
  }
}
