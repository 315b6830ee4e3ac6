package baton.shadow.takeover;

import baton.controller.dispatch.node.NodeTargets;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Replied;
import baton.protocol.net.frame.Message;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Batch jobs whose node had not said whether it has the script when the controllers ended their
 * service. slurmctld takes them for running. It looks for their scripts when the node registers,
 * but not within the time that a script may need to start, and asks a node that has registered
 * again only after half an hour. So each of these nodes is asked to register once more after that
 * time. slurmctld then queues a job again whose script is missing.
 */
final class MissingScripts {
  /** A node that is silent for longer is DOWN for slurmctld, which queues its jobs again. */
  private static final Duration MOST = Duration.ofMinutes(5);

  private static final Duration AGAIN_AFTER = Duration.ofSeconds(5);

  /** slurmctld waits no longer for messages when it judges what is missing. */
  private static final Duration MOST_FOR_MESSAGES = Duration.ofSeconds(10);

  /** Asks a node to register with slurmctld. */
  @FunctionalInterface
  interface Question {
    /** Returns whether the node has answered. */
    boolean ask(Node node);
  }

  private final Migration move;
  private final Set<NodeName> open = new TreeSet<>();
  private final List<String> jobs = new ArrayList<>();

  /** Those of them that slurmctld ends. */
  private final List<String> onlyOnce = new ArrayList<>();

  private final ClusterState state;

  /**
   * @param last the state that slurmctld was given
   */
  MissingScripts(Migration move, ClusterState last) {
    this.move = move;
    this.state = last;
    for (Job job : last.jobs().values()) {
      if (JobLifecycle.isRunningOrGangSuspended(job)
          && (isInDoubt(job) || UnseenScript.isMissed(last.config(), job))
          && job.batchHost() != null
          && !UnseenScript.mayHaveEnded(last.facts(), job)) {
        open.add(job.batchHost());
        jobs.add(job.id().toString());
        if (!job.request().requeue()) {
          onlyOnce.add(job.id().toString());
        }
      }
    }
  }

  /** Its node has not answered, or has told of a failed launch that may be an earlier one. */
  private static boolean isInDoubt(Job job) {
    return job.launchState() == LaunchState.SENDING || job.launchGivenUpTime() != null;
  }

  /** Has slurmctld look for them. It runs by now; only this command waits. */
  void find() throws InterruptedException {
    Duration messages = move.site().conf().messageTimeout();
    Duration mayStart =
        move.site()
            .conf()
            .batchStartTimeout()
            .plus(messages.compareTo(MOST_FOR_MESSAGES) < 0 ? messages : MOST_FOR_MESSAGES)
            .plusSeconds(2);
    find(mayStart, this::ask);
  }

  /**
   * As {@link #find()}.
   *
   * @param mayStart how long slurmctld takes a missing script for one that is about to start
   */
  void find(Duration mayStart, Question question) throws InterruptedException {
    if (open.isEmpty()) {
      return;
    }
    move.say(
        "%s has not confirmed the start of %s. slurmctld runs the cluster; in %d s this"
            + " command makes it check. If you interrupt this command, or a job ends as TIMEOUT"
            + " first, requeue or resubmit each job that has no output",
        nodes(),
        (jobs.size() == 1 ? "job " : "jobs ") + String.join(", ", jobs),
        mayStart.toSeconds());
    Thread.sleep(mayStart.toMillis());
    long end = System.nanoTime() + MOST.toNanos();
    while (true) {
      for (NodeName name : new HashSet<>(open)) {
        Node node = state.nodes().get(name).orElse(null);
        if (node == null || question.ask(node)) {
          open.remove(name);
        }
      }
      if (open.isEmpty()) {
        move.say("slurmctld has checked, and requeues the jobs that did not start");
        if (!onlyOnce.isEmpty()) {
          move.say(
              "jobs with --no-requeue are not requeued: if job %s is NODE_FAIL now and"
                  + " has no output, submit it again",
              String.join(", ", onlyOnce));
        }
        return;
      }
      if (System.nanoTime() - end > 0) {
        move.say("%s does not answer: slurmctld requeues its jobs once it is DOWN", nodes());
        return;
      }
      Thread.sleep(AGAIN_AFTER.toMillis());
    }
  }

  private String nodes() {
    NodeName first = open.iterator().next();
    return open.size() == 1
        ? "node " + first
        : "node " + first + " and " + (open.size() - 1) + " more";
  }

  private boolean ask(Node node) {
    InetSocketAddress address =
        new InetSocketAddress(node.definition().address(), node.definition().port());
    return !address.isUnresolved()
        && RootMessages.send(
                move.site(),
                address,
                NodeTargets.release(state, node.name()),
                Message.empty(MessageType.REQUEST_NODE_REGISTRATION_STATUS))
            instanceof Replied;
  }
}
