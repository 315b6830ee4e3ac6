package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of the cluster as a whole: starts, imports, partitions, and what holds for any command. */
public enum ClusterRule implements FormatRule {
  /** A job that loses a node to a reconfiguration, but not its script's, is queued again. */
  REMOVED_NODES_REQUEUE(Format.V2),

  /** A command that brings a record without a name of its own is refused before it is looked at. */
  RECORDS_HAVE_NAMES(Format.V5),

  /** A job that a bug keeps from what follows from a command is tried again as time passes. */
  UNFINISHED_JOBS_ARE_NOTED(Format.V5),

  /**
   * A start leaves partitions as scontrol has made them, and a reconfiguration those that
   * slurm.conf does not have while they are in use; before, both took them away from under their
   * jobs.
   */
  PARTITIONS_BY_HAND_OUTLIVE_STARTS(Format.V5),

  /**
   * A start leaves the configuration in force if the controller's slurm.conf is one that was
   * replaced before, or lacks nodes or partitions that jobs use.
   */
  STARTS_END_NO_JOBS(Format.V5),

  /** Where agents write slurm.conf, a file is refused if it is outdated or lacks a node. */
  STALE_RELOADS_ARE_REFUSED(Format.V5),

  /** A machine that stops being a node is drained at once; it got jobs until the next reload. */
  LEAVING_NODES_ARE_DRAINED(Format.V5),

  /**
   * EpilogSlurmctld runs, once more if need be, for jobs that were imported while they ended; those
   * whose nodes had cleaned up stayed COMPLETING for ever.
   */
  IMPORTED_JOBS_COME_TO_THEIR_END(Format.V5),

  /**
   * After a takeover the client of an allocation has all of InactiveLimit to be heard, and a script
   * that slurmctld may not have sent yet (PrologFlags=DeferBatch) is looked for on its node.
   */
  IMPORTED_JOBS_ARE_ASKED_FOR(Format.V5),

  /**
   * Nothing follows for jobs that are taken over ahead, while slurmctld runs on; before, a job
   * could be told that it waits for nobody as the others were to come with the next part.
   */
  IMPORTS_AHEAD_ARE_INCOMPLETE(Format.V5),

  /** Imported jobs lose the nodes that were saved as down; nothing ended them there. */
  IMPORTED_JOBS_LOSE_DOWN_NODES(Format.V5),

  /** A move that another has succeeded cannot be renewed; it could when that one had ended. */
  LOST_MOVES_STAY_LOST(Format.V5),

  /**
   * A job whose script waits for prologs is queued again when the cluster is handed back; it lost
   * its nodes without their epilogs.
   */
  HELD_SCRIPTS_ARE_QUEUED_AGAIN(Format.V5),

  /** A command that would fill the heap, or keep the replicas busy for minutes, is refused. */
  COMMANDS_ARE_BOUNDED(Format.V5),

  /** scontrol may name a NodeSet among the nodes of a partition; it was refused as a wrong name. */
  PARTITIONS_ARE_GIVEN_SETS_OF_NODES(Format.V5),

  /** With priority/basic new jobs rank below those that were imported; they went ahead of them. */
  NEW_JOBS_FOLLOW_IMPORTED_ONES(Format.V5),

  /** A job that has ended does not keep its partition from being deleted while nodes clean up. */
  ENDED_JOBS_USE_NO_PARTITION(Format.V5),

  /** A job that lists a partition beside its current one loses it; it prevented the deletion. */
  DELETED_PARTITIONS_LEAVE_LISTS(Format.V5),

  /** A script that slurmctld never sent does not time out, and waits for no prolog that is over. */
  UNSENT_SCRIPTS_ARE_QUEUED_AGAIN(Format.V5),

  /** After slurmctld's death nodes are asked about prologs; their jobs waited for good. */
  PROLOGS_ARE_ASKED_FOR_AFTER_A_DEATH(Format.V5),

  /**
   * A script that slurmctld was about to send when it died is held if it is missing; it ran again.
   */
  AWAITED_SCRIPTS_MAY_HAVE_RUN(Format.V5),

  /** A script that a node shows after slurmctld's death is not held back; it was launched again. */
  SHOWN_SCRIPTS_ARE_LAUNCHED(Format.V5),

  /** A node that slurmctld woke for a job after its last save is heard; it timed out. */
  UNSAVED_BOOTS_COUNT(Format.V5),

  /** A later run of a job than slurmctld had saved when it died is left alone; it was killed. */
  UNSAVED_RESTARTS_ARE_SPARED(Format.V5),

  /** scontrol gives a partition only a QOS that exists; an unknown one lifted all limits. */
  PARTITIONS_NEED_A_KNOWN_QOS(Format.V5),
  /** scontrol may add PRIORITY to a partition's PreemptMode. */
  PARTITIONS_PREEMPT_BY_PRIORITY(Format.V5),

  /** From 26.05, an update of a partition's Exclusive also starts or ends whole-node allocation. */
  EXCLUSIVE_MODES_REPLACE_EACH_OTHER(Format.V5),

  /** Nodes that come later join a partition that scontrol gave ALL or a set of nodes. */
  PARTITIONS_KEEP_TYPED_SETS(Format.V5),

  /** The nodes that scontrol gives a partition are shown sorted, not in node order. */
  PARTITION_NODES_ARE_SORTED(Format.V5),

  /** scontrol cannot give a second partition a Relative QOS; it could. */
  RELATIVE_QOS_SERVE_ONE_PARTITION(Format.V5),

  /** ALL is an ordinary name in a partition's QOS, DenyAccounts and DenyQos; it cleared them. */
  ALL_CLEARS_ONLY_ALLOW_LISTS(Format.V5),

  /** Jobs for a partition that takes none go to its Alternate; they were refused. */
  ALTERNATE_PARTITIONS_TAKE_JOBS(Format.V5),

  /** Under CR_CPU a job fits if its own threads have memory; every thread of a core needed it. */
  MEMORY_LIMITS_SINGLE_THREADS(Format.V5),

  /**
   * A restore spares jobs that were released or requeued since, and their records in slurmdbd. An
   * outcome that it has lost decides no dependency.
   */
  RESTORES_SPARE_LATER_RUNS(Format.V5),

  /** A machine records when it became a controller, which tells the jobs that know of it. */
  CONTROLLER_ROLES_ARE_DATED(Format.V5);

  private final Format since;

  ClusterRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
