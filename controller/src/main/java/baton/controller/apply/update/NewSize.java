package baton.controller.apply.update;

import static baton.controller.apply.update.JobFields.or;

import baton.controller.apply.change.Change;
import baton.controller.command.JobChanges;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Counts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.JobTres;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;

/**
 * Another number of tasks, nodes or CPUs for a job that waits: where its tasks change and nothing
 * is said of CPUs, there are as many CPUs as tasks.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c.
 */
final class NewSize {
  private NewSize() {}

  static SlurmError of(
      JobRequest before, JobChanges wanted, JobRequest.Builder request, Release release) {
    long tasksBefore = before.taskCount() == NoVal.NO_VAL ? 0 : before.taskCount();
    long tasks = tasks(before, wanted, release);
    boolean changed = tasks != NoVal.NO_VAL && tasks != tasksBefore;
    boolean perNode = wanted.minCpusPerNode() != NoVal.NO_VAL16 && wanted.minCpusPerNode() != 0;
    int cpusPerNode = perNode ? wanted.minCpusPerNode() : before.minCpusPerNode();
    boolean sameCpus = changed && wanted.minCpus() == before.minCpus();
    long minCpus = sameCpus ? NoVal.NO_VAL : wanted.minCpus();
    if (wanted.minNodes() != NoVal.NO_VAL) {
      tasks = Math.max(changed ? tasks : tasksBefore, wanted.minNodes());
      int cpusPerTask =
          wanted.cpusPerTask() == NoVal.NO_VAL16
              ? NodeCapacity.cpusPerTask(before)
              : wanted.cpusPerTask();
      long least = Math.max(tasks * cpusPerTask, cpusPerNode * wanted.minNodes());
      minCpus = least > or(minCpus, before.minCpus()) ? least : minCpus;
    }
    if (minCpus == NoVal.NO_VAL) {
      long ofNodes = cpusPerNode * or(wanted.minNodes(), before.minNodes());
      minCpus = perNode ? ofNodes : changed ? tasks : before.minCpus();
    }
    if (wanted.tasksPerNode() != NoVal.NO_VAL16) {
      cpusPerNode = Math.max(cpusPerNode, wanted.tasksPerNode());
    }
    long kept = changed ? tasks : before.taskCount();
    SlurmError refusal = JobFields.sized(before, wanted, request, minCpus, kept, cpusPerNode);
    long fewest =
        Behaviour.TASKS_MUST_COVER_MIN_NODES.in(release)
            ? or(wanted.minNodes(), before.minNodes())
            : 1;
    return refusal == null && changed && tasks < fewest
        ? SlurmError.ESLURM_BAD_TASK_COUNT
        : refusal;
  }

  /**
   * From 23.02 a started job may be given the tasks that it has, but no nodes that imply others.
   */
  static SlurmError afterStart(Change change, JobChanges wanted, Job.Builder next) {
    boolean nodes = wanted.minNodes() != NoVal.NO_VAL || wanted.maxNodes() != NoVal.NO_VAL;
    Release release = EmulatedRelease.of(change.config());
    if (!Behaviour.NEW_TASKS_GET_CPUS.in(release)) {
      return JobFields.sizeAfterStart(change, wanted, nodes, next);
    }
    long tasks = tasks(next.request(), wanted, release);
    boolean perNode = wanted.minCpusPerNode() != NoVal.NO_VAL16 && wanted.minCpusPerNode() != 0;
    if (perNode || (tasks != NoVal.NO_VAL && tasks != TaskCount.of(change.state(), next.build()))) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    // INFINITE stands for the nodes that it has
    JobChanges rest =
        wanted.toBuilder()
            .taskCount(NoVal.NO_VAL)
            .minNodes(or(wanted.minNodes(), NoVal.INFINITE))
            .build();
    return JobFields.sizeAfterStart(change, rest, true, next);
  }

  /**
   * Several tasks that have grown get all the CPUs that they need, or the job would start with room
   * for fewer of them. slurmctld keeps the old sum, and such a job waits.
   */
  static void serveAllTasks(JobRequest before, JobChanges wanted, JobRequest.Builder request) {
    boolean grown =
        wanted.cpusPerTask() != NoVal.NO_VAL16
            && wanted.cpusPerTask() > NodeCapacity.cpusPerTask(before);
    if (grown && request.taskCount() != NoVal.NO_VAL && request.taskCount() > 1) {
      JobRequest now = request.build();
      request
          .minCpus(Counts.kept(NodeCapacity.cpusAsked(now)))
          .minCpusPerNode(Math.max(now.minCpusPerNode(), wanted.cpusPerTask()));
    }
  }

  /**
   * Tasks that shrink again give back what {@link #serveAllTasks} added. Otherwise a mistaken size
   * would keep the job waiting after its correction.
   */
  static void undoGrowth(
      ClusterState state, Job job, JobChanges wanted, JobRequest.Builder request) {
    JobRequest before = job.request();
    int each = wanted.cpusPerTask();
    boolean onlySmaller =
        each != NoVal.NO_VAL16
            && each < NodeCapacity.cpusPerTask(before)
            && wanted.minCpus() == NoVal.NO_VAL
            && wanted.minNodes() == NoVal.NO_VAL
            && wanted.minCpusPerNode() == NoVal.NO_VAL16
            && request.taskCount() == before.taskCount();
    long old = onlySmaller ? cpusBeforeGrowth(state, job) : before.minCpus();
    if (old >= before.minCpus()) {
      return;
    }
    request.minCpus(Math.max(old, before.taskCount() * each));
    if (request.minCpusPerNode() == NodeCapacity.cpusPerTask(before)) {
      long ofOldTasks = old / before.taskCount() * Math.max(1, request.tasksPerNode());
      request.minCpusPerNode((int) Math.max(each, Math.min(request.minCpusPerNode(), ofOldTasks)));
    }
  }

  /**
   * The CPUs that {@link #serveAllTasks} adds make neither that update nor a later one an error.
   */
  static Job asJudged(ClusterState state, Job before, JobChanges wanted, Job now) {
    boolean isResized =
        wanted.minCpus() != NoVal.NO_VAL
            || wanted.minNodes() != NoVal.NO_VAL
            || (wanted.cpusPerTask() == NoVal.NO_VAL16
                && now.request().minCpus() != before.request().minCpus());
    if (isResized) {
      return now;
    }
    long cpus = cpusBeforeGrowth(state, before);
    return cpus == now.request().minCpus()
        ? now
        : now.toBuilder().request(now.request().toBuilder().minCpus(cpus).build()).build();
  }

  /**
   * The requested TRES keep the old count when tasks grow. They also miss an update that ended in
   * an error, so they count only if the job has exactly the CPUs of several larger tasks.
   */
  private static long cpusBeforeGrowth(ClusterState state, Job job) {
    JobRequest request = job.request();
    long tasks = or(request.taskCount(), 0);
    int each = NodeCapacity.cpusPerTask(request);
    if (tasks < 2 || each < 2 || request.minCpus() != tasks * each) {
      return request.minCpus();
    }
    Tres stored = JobTres.requested(state, job).tres();
    return stored.nodes() == request.minNodes()
        ? Math.min(stored.cpus(), request.minCpus())
        : request.minCpus();
  }

  /** As asked for, or as many as a fixed number of nodes has of them; NO_VAL if neither is said. */
  private static long tasks(JobRequest before, JobChanges wanted, Release release) {
    if (wanted.taskCount() != NoVal.NO_VAL) {
      return wanted.taskCount();
    }
    long nodes = or(wanted.minNodes(), before.minNodes());
    long most = or(wanted.maxNodes(), before.maxNodes());
    if (most == 0
        && RequestFlag.TASKS_GIVEN.isIn(before.bitFlags())
        && Behaviour.TASKS_LIMIT_NODES.in(release)) {
      most = ImplicitNodes.limit(before);
    }
    if (most != 0 && most != nodes) {
      return NoVal.NO_VAL;
    }
    if (wanted.tasksPerNode() != NoVal.NO_VAL16) {
      return nodes * wanted.tasksPerNode();
    }
    boolean stay =
        wanted.minNodes() == NoVal.NO_VAL && Behaviour.NEW_CPUS_LEAVE_THE_TASKS.in(release);
    return stay || before.tasksPerNode() == 0 ? NoVal.NO_VAL : nodes * before.tasksPerNode();
  }
}
