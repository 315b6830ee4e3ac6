package baton.controller.check;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Checks after each command that the components of a heterogeneous job stay together. It knows them
 * by the names that their users gave them, and calls none of the production rules.
 */
public final class HetAudit {
  /** A plan's time may be older than that of the command before it. */
  private static final long SLACK_SECONDS = 8;

  private static final class Group {
    /** The leader comes first. */
    final List<String> tokens;

    /** The nodes that each component of the current run still waits for. */
    final Map<String, Set<NodeName>> booting = new HashMap<>();

    /** Since when all nodes of each run were up. */
    final Map<Integer, Instant> ready = new HashMap<>();

    /** A hold or release has missed a component, so their holds may differ. */
    boolean holdsMayDiffer;

    Group(List<String> tokens) {
      this.tokens = List.copyOf(tokens);
    }
  }

  private final BiConsumer<String, String> found;
  private final Predicate<String> cancelAsked;
  private final List<Group> groups = new ArrayList<>();
  private final Map<String, Group> groupOf = new HashMap<>();
  private int starts;

  HetAudit(BiConsumer<String, String> found, Predicate<String> cancelAsked) {
    this.found = found;
    this.cancelAsked = cancelAsked;
  }

  /** How often a heterogeneous job has got its nodes. */
  public int starts() {
    return starts;
  }

  /** A user is about to submit these components, the leader first. */
  public void submitting(List<String> tokens) {
    Group group = new Group(tokens);
    groups.add(group);
    tokens.forEach(token -> groupOf.put(token, group));
  }

  /** A user is about to hold or release this component alone. */
  public void holdAskedAlone(String token) {
    groupOf.get(token).holdsMayDiffer = true;
  }

  /** All components of a job, the leader first; for an ordinary job, itself. */
  List<String> together(String token) {
    return groupOf.containsKey(token) ? groupOf.get(token).tokens : List.of(token);
  }

  boolean isFollower(String token) {
    return !together(token).get(0).equals(token);
  }

  /** A controller sends a script. */
  void launchSent(JobBook job, int restartCount) {
    if (isFollower(job.token)) {
      found.accept("het", job + " is launched, and is no leader");
    } else if (groupOf.containsKey(job.token)
        && !groupOf.get(job.token).ready.containsKey(restartCount)) {
      found.accept("het", job + " is launched before the nodes of all components are up");
    }
  }

  @SuppressWarnings("ReferenceEquality") // the same tables have no news
  void check(ClusterState before, ClusterState after) {
    if (groups.isEmpty() || (before.jobs() == after.jobs() && before.nodes() == after.nodes())) {
      return;
    }
    Map<String, Job> was = byToken(before);
    Map<String, Job> is = byToken(after);
    for (Group group : groups) {
      List<Job> old = present(group, was);
      List<Job> all = present(group, is);
      if (all.size() < group.tokens.size()) {
        if (!all.stream().allMatch(HetAudit::isFinished)) {
          fail(all, "lacks a component");
        }
      } else if (old.size() == all.size()) {
        checkStates(group, all);
        checkStart(group, old, all);
        noteBoots(group, after, all);
        for (int i = 0; i < all.size(); i++) {
          checkEnd(group, after, old, all, i);
        }
      }
    }
  }

  private void checkStates(Group group, List<Job> all) {
    Job leader = all.get(0);
    // salloc and srun go on in the components that have time left
    boolean mayBeOutlived = !leader.request().batch() && leader.state() == JobState.TIMEOUT;
    for (Job job : all) {
      if (isPending(job) != isPending(leader)) {
        fail(all, "waits only in part");
      } else if (isActive(job) && !isActive(leader) && !mayBeOutlived) {
        fail(all, "runs on without its leader");
      } else if (isActive(job) && isActive(leader) && job.state() != leader.state()) {
        fail(all, "is suspended only in part");
      } else if (job.restartCount() != leader.restartCount()) {
        fail(all, "is in different runs");
      }
      group.holdsMayDiffer |= isFinished(job) && !isFinished(leader);
      if (isPending(job)
          && job.priority() == 0
          && leader.priority() != 0
          && !group.holdsMayDiffer) {
        fail(all, "has a component that is held alone");
      }
    }
  }

  private void checkStart(Group group, List<Job> old, List<Job> all) {
    if (!isPending(old.get(0)) || !isActive(all.get(0))) {
      return;
    }
    starts++;
    Set<NodeName> taken = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      Job job = all.get(i);
      if (!isActive(job) || old.get(i).priority() == 0) {
        fail(all, "starts, though a component is held or gets no nodes");
      } else if (!nodes(job).stream().allMatch(taken::add)) {
        fail(all, "has two components on one node");
      }
      group.booting.put(job.request().name(), new HashSet<>(nodes(job)));
    }
  }

  /** Judges by the nodes: a job's own flags are what the rules go by. */
  private static void noteBoots(Group group, ClusterState state, List<Job> all) {
    if (group.booting.isEmpty()) {
      return;
    }
    for (Job job : all) {
      group.booting.get(job.request().name()).removeIf(node -> !isActive(job) || isUp(state, node));
    }
    if (group.booting.values().stream().allMatch(Set::isEmpty)) {
      group.booting.clear();
      if (isActive(all.get(0))) {
        group.ready.put(all.get(0).restartCount(), state.facts().now());
      }
    }
  }

  private void checkEnd(Group group, ClusterState state, List<Job> old, List<Job> all, int index) {
    Job was = old.get(index);
    Job job = all.get(index);
    if (isFinished(was) || isActive(job) || was.state() == job.state()) {
      return;
    }
    boolean follows =
        index > 0 && old.get(0).state() != all.get(0).state() && job.state() == all.get(0).state();
    if (follows) {
      return;
    }
    if (job.state() == JobState.TIMEOUT) {
      checkTime(group, state, was, job, all);
    } else if (index == 0) {
      checkFailedNode(old, all);
    } else if (!hasOwnCause(state, all.get(0), was, job)) {
      fail(all, "loses job " + job.id() + " without cause");
    }
  }

  private void checkTime(Group group, ClusterState state, Job was, Job job, List<Job> all) {
    Instant ready = group.ready.get(was.restartCount());
    if (job.launchState() == LaunchState.ENDED && (ready == null || was.preemptTime() != null)) {
      return; // it has exited by itself, after an end time that would not have killed it
    }
    if (ready == null
        || ready
            .plusSeconds(was.timeLimitMinutes() * 60 - SLACK_SECONDS)
            .isAfter(state.facts().now())) {
      fail(all, "gives job " + was.id() + " less than its time since all nodes are up: " + ready);
    } else if (was.id().equals(all.get(0).id())
        && was.request().batch()
        && was.launchState() == LaunchState.NONE) {
      fail(all, "times out, and its script was never due");
    }
  }

  /** A node that only cleans up after a component is no part of the job any more. */
  private void checkFailedNode(List<Job> old, List<Job> all) {
    NodeName failed = all.get(0).failedNode();
    if (failed != null
        && isActive(old.get(0))
        && old.stream().noneMatch(job -> isActive(job) && nodes(job).contains(failed))) {
      fail(all, "fails with " + failed + ", which it does not use");
    }
  }

  private boolean hasOwnCause(ClusterState state, Job leader, Job was, Job job) {
    String token = job.request().name();
    if (job.state() == JobState.CANCELLED) {
      return cancelAsked.test(token)
          || (isFinished(leader) && cancelAsked.test(leader.request().name()));
    }
    // what has outlived its leader ends as an ordinary allocation does
    return leader.state() == JobState.TIMEOUT
        && !leader.request().batch()
        && (job.state() != JobState.NODE_FAIL
            || nodes(was).stream().anyMatch(node -> hasFailed(state, node)));
  }

  private void fail(List<Job> all, String what) {
    List<String> parts =
        all.stream()
            .map(job -> job.id() + " " + job.state() + " run " + job.restartCount())
            .toList();
    found.accept("het", all.get(0).request().name() + " " + what + ": " + parts);
  }

  private static Map<String, Job> byToken(ClusterState state) {
    Map<String, Job> jobs = new HashMap<>();
    state.jobs().values().forEach(job -> jobs.put(job.request().name(), job));
    return jobs;
  }

  private static List<Job> present(Group group, Map<String, Job> jobs) {
    return group.tokens.stream().map(jobs::get).filter(Objects::nonNull).toList();
  }

  private static List<NodeName> nodes(Job job) {
    return job.allocation().stream()
        .flatMap(held -> held.nodes().stream())
        .map(NodeAllocation::node)
        .toList();
  }

  private static boolean isUp(ClusterState state, NodeName name) {
    long flags = state.nodes().require(name).flags();
    return !NodeFlag.POWERING_UP.isIn(flags) && !NodeFlag.POWERED_DOWN.isIn(flags);
  }

  private static boolean hasFailed(ClusterState state, NodeName name) {
    return state.nodes().require(name).baseState() == NodeState.DOWN;
  }

  private static boolean isPending(Job job) {
    return job.state() == JobState.PENDING;
  }

  private static boolean isActive(Job job) {
    return job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED;
  }

  private static boolean isFinished(Job job) {
    return !isPending(job) && !isActive(job);
  }
}
