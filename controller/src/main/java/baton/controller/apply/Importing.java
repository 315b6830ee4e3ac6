package baton.controller.apply;

import baton.controller.apply.accounting.AccountingLists;
import baton.controller.apply.accounting.DbdRecords;
import baton.controller.apply.accounting.JobCompQueue;
import baton.controller.apply.accounting.UsageRounding;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.Priorities;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.apply.node.NodeFailure;
import baton.controller.apply.node.Registration;
import baton.controller.apply.node.WaitingClients;
import baton.controller.apply.notice.ControllerScripts;
import baton.controller.apply.notice.Triggers;
import baton.controller.command.ImportState;
import baton.controller.model.Accounting;
import baton.controller.model.AssociationUsage;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Partition;
import baton.controller.model.QosUsage;
import baton.controller.model.SavedFile;
import baton.controller.model.Usages;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes over what slurmctld had saved, part by part, since an entry of the log is bounded. Parts
 * may come ahead, while slurmctld runs on: later ones tell what has changed. The cluster is owned
 * with the last part; a first one begins anew at any time before.
 */
final class Importing {
  private Importing() {}

  static Reply take(Change change, ImportState part) {
    Optional<String> obstacle =
        MigrationLock.obstacle(change, part.move()).or(() -> obstacle(change, part));
    if (obstacle.isPresent()) {
      return new Reply.Rejected(SlurmError.ESLURM_DISABLED, obstacle.get());
    }
    ClusterFacts before = change.facts();
    boolean first = part.part() == 0;
    if (first) {
      change.clear();
      forgetOthers(change);
    }
    know(change, part.nodes());
    for (Node node : part.nodes()) {
      change.removeNode(node.name());
      change.put(Registration.imported(change, node));
    }
    part.partitions().forEach(change::put);
    part.goneJobs().forEach(change::removeJob);
    part.jobs().forEach(job -> replace(change, job));
    // slurmctld has told of them
    change.forgetTransitions();
    part.steps().forEach(change::put);
    part.crontabs().forEach(change::put);
    part.dbdMessages().forEach(one -> change.tellDbd(one.protocolVersion(), one.message()));
    part.jobCompDocuments().forEach(one -> JobCompQueue.imported(change, one));
    if (first) {
      change.put(Accounting.NONE);
    }
    part.accounting().forEach(one -> AccountingLists.changed(change, one));
    Usages usages = first ? Usages.NONE : change.usages();
    for (AssociationUsage one : part.associationUsage()) {
      usages = usages.with(UsageRounding.kept(change, one));
    }
    for (QosUsage one : part.qosUsage()) {
      usages = usages.with(UsageRounding.kept(change, one));
    }
    change.put(usages);
    List<BlobId> contents = first ? List.of() : before.broughtContents();
    List<SavedFile> files = first ? List.of() : before.savedFiles();
    change.put(
        change.facts().toBuilder()
            .ownership(part.ahead() ? before.ownership() : Ownership.IMPORTING)
            .importId(part.importId())
            .importedParts(part.part() + 1)
            .broughtContents(joined(contents, part.contents()))
            .clusterNumber(Math.max(part.clusterNumber(), before.clusterNumber()))
            .savedFiles(with(files, part.files())));
    reserve(change, part);
    if (part.last()) {
      own(change, part);
    }
    return Reply.ACCEPTED;
  }

  /** The first batch of reservations, or the only one, replaces those that the cluster had. */
  private static void reserve(Change change, ImportState part) {
    if (part.reservationBatch() > 1) {
      part.reservations().forEach(change::put);
    } else if (part.reservationBatch() == 1 || part.last()) {
      change.putReservations(part.reservations());
    }
  }

  private static void replace(Change change, Job job) {
    change.removeJob(job.id());
    change.put(job.toBuilder());
    // A new task counts as one that has just left its array, and so gets the array's reason.
    Job stored = change.job(job.id());
    if (stored.waitedFor() != job.waitedFor()
        && change.follows(AccountingRule.IMPORTED_TASKS_KEEP_THEIR_LAST_REASON)) {
      change.put(stored.toBuilder().waitedFor(job.waitedFor()));
    }
  }

  /** What was made by hand before the cluster was handed back may be gone since. */
  private static void forgetOthers(Change change) {
    if (change.follows(ClusterRule.PARTITIONS_BY_HAND_OUTLIVE_STARTS)) {
      DynamicNodes.of(change.config()).forEach(node -> change.removeNode(node.name()));
      change.put(DynamicNodes.without(change.config()));
      ConfiguredPartitions.reset(change);
    }
  }

  /** Nodes that slurm.conf does not have count among all others. */
  private static void know(Change change, List<Node> nodes) {
    if (change.follows(NodeRule.DYNAMIC_NODES_STAY)) {
      List<NodeDefinition> dynamic =
          nodes.stream().map(Node::definition).filter(DynamicNodes::isDynamic).toList();
      change.put(DynamicNodes.with(change.config(), dynamic));
    }
  }

  /** Why a part cannot be taken; empty if it can. */
  private static Optional<String> obstacle(Change change, ImportState part) {
    ClusterFacts facts = change.facts();
    Ownership owner = facts.ownership();
    int jobs = change.jobs().size();
    if (owner.runs() && jobs > 0) {
      return Optional.of("the cluster has " + jobs + " jobs already");
    }
    // what is being handed back may be the only copy
    if (part.ahead() && owner != Ownership.STANDBY && owner != Ownership.IMPORTING) {
      return Optional.of("the cluster is " + owner + ", and waits for no import");
    }
    if (change.follows(ReservationRule.RESERVATIONS_HAVE_TIMES)
        && part.reservations().stream().anyMatch(one -> one.start() == null || one.end() == null)) {
      return Optional.of("a reservation has no start or no end");
    }
    boolean next = part.part() == facts.importedParts() && part.importId() == facts.importId();
    return part.part() == 0 || next
        ? Optional.empty()
        : Optional.of("part " + part.part() + " was not the next one");
  }

  private static List<BlobId> joined(List<BlobId> some, List<BlobId> more) {
    List<BlobId> all = new ArrayList<>(some);
    all.addAll(more);
    return all;
  }

  /** A file that goes on is the last one of the part before. */
  private static List<SavedFile> with(List<SavedFile> taken, List<SavedFile> more) {
    List<SavedFile> files = new ArrayList<>(taken);
    for (SavedFile file : more) {
      SavedFile last = files.isEmpty() ? null : files.getLast();
      if (last != null && last.path().equals(file.path())) {
        List<BlobId> chunks = joined(last.chunks(), file.chunks());
        files.set(files.size() - 1, last.toBuilder().chunks(chunks).build());
      } else {
        files.add(file);
      }
    }
    return files;
  }

  private static void own(Change change, ImportState last) {
    ClusterFacts facts = change.facts();
    JobId next = last.nextJobId();
    change.put(
        facts.toBuilder()
            .ownership(Ownership.ACTIVE)
            .importedParts(0)
            .deletedNodes(List.of())
            .broughtContents(List.of())
            .nextJobId(next.value() > facts.nextJobId().value() ? next : facts.nextJobId())
            .lastReservationId(last.lastReservationId())
            .reservationsChanged(change.now())
            .keepsPartitions(last.keepsPartitions())
            .prioritiesAt(last.usageCountedAt())
            .usageResetAt(last.usageResetAt())
            .suspendExclusions(last.suspendExclusions())
            .lastTriggerId(Triggers.lastId(last)));
    change.putTriggers(last.triggers());
    change.put(change.facts().toBuilder().unsavedAt(null));
    if (last.unsaved()) {
      UnsavedWork.mayExist(change);
    }
    Priorities.imported(change);
    DbdRecords.imported(change);
    for (Job job : List.copyOf(change.jobs().values())) {
      cleanUp(change, withItsMemory(change, job));
    }
    for (Job job : List.copyOf(change.jobs().values())) {
      if (HetGroups.isLeader(job)) {
        JobLaunch.catchUp(change, job);
      }
    }
    if (last.unsaved() && change.follows(ClusterRule.IMPORTED_JOBS_LOSE_DOWN_NODES)) {
      // slurmctld saves a node that goes down long before it saves what became of its jobs
      List<Job> saved = List.copyOf(change.jobs().values());
      saved.forEach(job -> NodeFailure.again(change, job.id()));
      saved.forEach(job -> UnsavedWork.holdIfRequeued(change, job));
    }
    if (change.follows(ClusterRule.IMPORTED_JOBS_ARE_ASKED_FOR)) {
      WaitingClients.listenAnew(change);
    }
    NodePowerUp.reconfigured(change);
    Dependents.all(change);
  }

  /** slurmctld saves the default of the first partition, whichever one the job runs in. */
  private static Job withItsMemory(Change change, Job job) {
    Partition partition = change.partition(job.partition());
    if (partition == null || !JobLifecycle.isActive(job)) {
      return job;
    }
    JobRequest request = PartitionMemory.withDefault(change.state(), partition, job.request());
    if (!request.equals(job.request())) {
      change.put(change.job(job.id()).toBuilder().request(request));
      return change.job(job.id());
    }
    return job;
  }

  /** What slurmctld had asked of nodes and not heard of is asked again, as at its own start. */
  private static void cleanUp(Change change, Job job) {
    if (JobLifecycle.isCompleting(job)
        && change.follows(ClusterRule.IMPORTED_JOBS_COME_TO_THEIR_END)) {
      JobEnd.endedElsewhere(change, job);
    }
    List<NodeName> told = UnsavedWork.toCleanUpAtOnce(change, job);
    if (JobLifecycle.isCompleting(job) && !told.isEmpty()) {
      JobEnd.oweCleanup(change, job, told);
    }
    if (JobLaunch.mayLackStepManager(change, job)) {
      Requeueing.afterFailedProlog(change, job);
      return;
    }
    if (change.follows(ClusterRule.IMPORTED_JOBS_ARE_ASKED_FOR)
        && JobLaunch.mayAwaitPrologs(change, job)) {
      JobLaunch.lookForScript(change, job);
    } else if (JobLifecycle.isRunningOrGangSuspended(job)
        && job.launchState() == LaunchState.OWED) {
      JobLaunch.launchHeld(change, job);
    } else if (JobLifecycle.isRunningOrGangSuspended(job)
        && job.launchState() == LaunchState.SENDING) {
      JobLaunch.lookForScript(change, job);
    }
    if (change.follows(ClusterRule.IMPORTED_JOBS_ARE_ASKED_FOR)) {
      JobLaunch.repeatPrologs(change, job);
      JobLaunch.repeatGrant(change, job);
    }
    if (JobLifecycle.isRunningOrGangSuspended(job) && JobLifecycle.isConfiguring(job)) {
      if (change.follows(ClusterRule.IMPORTED_JOBS_ARE_ASKED_FOR)) {
        // slurmctld wakes nodes seconds after the start of a job, and may have ended before
        NodePowerUp.wake(
            change,
            job.id(),
            job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList());
      }
      if (ControllerScripts.hasProlog(change) && !UnsavedLaunches.mayHaveRun(change, job)) {
        ControllerScripts.oweProlog(change, job);
      } else if (JobLifecycle.isRunning(job)) {
        JobLaunch.configured(change, job);
      }
    }
  }
}
