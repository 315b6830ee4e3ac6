package baton.importer;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.Ownership;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What becomes of jobs on nodes that slurm.conf does not have any more: the same as when a
 * reconfiguration takes a node away from under them.
 *
 * @param state without those nodes
 * @param changes what became of which job
 */
record RemovedNodes(ClusterState state, List<Fault> changes) {

  /**
   * Judges them.
   *
   * @param taken as it was saved, with those nodes that jobs hold
   */
  static RemovedNodes of(ClusterState taken, long savedAt) {
    NodeOrder configured = taken.order();
    if (taken.nodes().size() == configured.size()) {
      return new RemovedNodes(taken, List.of());
    }
    Configure removal =
        Configure.builder().time(Instant.ofEpochSecond(savedAt)).config(taken.config()).build();
    Outcome outcome = StateMachine.apply(owned(taken), removal);
    if (outcome.reply() instanceof Reply.Rejected refusal) {
      // The jobs would go on holding nodes that the state lacks.
      throw new IllegalStateException("cannot remove the nodes that slurm.conf lacks: " + refusal);
    }
    ClusterState judged = outcome.next();
    SortedTable<JobId, Job> jobs = taken.jobs();
    SortedTable<StepKey, Step> steps = taken.steps();
    List<Fault> changes = new ArrayList<>();
    Set<JobId> hit = new HashSet<>();
    for (Job job : taken.jobs().values()) {
      if (HetGroups.isComponent(job) && !removed(job, configured).isEmpty()) {
        hit.add(job.hetJobId());
      }
    }
    for (Job job : taken.jobs().values()) {
      List<NodeName> gone = removed(job, configured);
      if (!gone.isEmpty() || hit.contains(HetGroups.leaderOf(job))) {
        Job now = judged.jobs().require(job.id());
        jobs = jobs.with(job.id(), now);
        for (Step step : taken.stepsOf(job.id())) {
          steps = steps.without(StepKey.of(step));
        }
        changes.add(
            Fault.of(
                StateFormats.JOBS.fileName(),
                "job "
                    + job.id()
                    + (gone.isEmpty()
                        ? " is a component of job " + job.hetJobId() + ", which lost a node"
                        : " held " + gone + ", not in slurm.conf")
                    + ": now "
                    + now.state()));
      }
    }
    SortedTable<NodeName, Node> nodes = taken.nodes();
    for (NodeName name : taken.nodes().keys()) {
      nodes = configured.indexOf(name) < 0 ? nodes.without(name) : nodes;
    }
    return new RemovedNodes(with(taken, jobs, nodes, steps), changes);
  }

  private static List<NodeName> removed(Job job, NodeOrder configured) {
    return JobLifecycle.isCompleted(job)
        ? List.of()
        : job.allocation().stream()
            .map(Allocation::nodes)
            .flatMap(List::stream)
            .map(share -> share.node())
            .filter(node -> configured.indexOf(node) < 0)
            .toList();
  }

  /** Jobs end in a cluster that somebody runs. */
  private static ClusterState owned(ClusterState taken) {
    return taken.with(taken.facts().toBuilder().ownership(Ownership.ACTIVE).build());
  }

  private static ClusterState with(
      ClusterState taken,
      SortedTable<JobId, Job> jobs,
      SortedTable<NodeName, Node> nodes,
      SortedTable<StepKey, Step> steps) {
    return taken.toBuilder().jobs(jobs).nodes(nodes).steps(steps).build();
  }
}
