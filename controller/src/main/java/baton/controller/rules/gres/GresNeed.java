package baton.controller.rules.gres;

import baton.controller.model.JobRequest;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.NoVal;

/**
 * What a job or a step asks for of one generic resource, or of one type of it. 0 stands for what
 * was not asked for.
 *
 * @param kind without a type where any will do
 * @param perJob for the whole job or step
 * @param perNode for each node
 * @param perSocket for each socket
 * @param perTask for each task
 * @param cpusEach CPUs that come with each
 * @param memoryMiBEach memory that comes with each
 * @param tasksEach tasks that use each
 */
public record GresNeed(
    GresKind kind,
    long perJob,
    long perNode,
    long perSocket,
    long perTask,
    int cpusEach,
    long memoryMiBEach,
    int tasksEach) {

  static GresNeed of(GresKind kind) {
    return new GresNeed(kind, 0, 0, 0, 0, 0, 0, 0);
  }

  GresNeed perJob(long count) {
    return new GresNeed(
        kind, count, perNode, perSocket, perTask, cpusEach, memoryMiBEach, tasksEach);
  }

  GresNeed perNode(long count) {
    return new GresNeed(
        kind, perJob, count, perSocket, perTask, cpusEach, memoryMiBEach, tasksEach);
  }

  GresNeed perSocket(long count) {
    return new GresNeed(kind, perJob, perNode, count, perTask, cpusEach, memoryMiBEach, tasksEach);
  }

  GresNeed perTask(long count) {
    return new GresNeed(
        kind, perJob, perNode, perSocket, count, cpusEach, memoryMiBEach, tasksEach);
  }

  GresNeed cpusEach(long count) {
    return new GresNeed(
        kind, perJob, perNode, perSocket, perTask, (int) count, memoryMiBEach, tasksEach);
  }

  GresNeed memoryMiBEach(long each) {
    return new GresNeed(kind, perJob, perNode, perSocket, perTask, cpusEach, each, tasksEach);
  }

  GresNeed tasksEach(int count) {
    return new GresNeed(kind, perJob, perNode, perSocket, perTask, cpusEach, memoryMiBEach, count);
  }

  /** How much a job has of it over all at least. */
  public long total(JobRequest job) {
    long nodes = Math.max(1, job.minNodes());
    int sockets = job.socketsPerNode() == NoVal.NO_VAL16 ? 1 : job.socketsPerNode();
    long tasks = job.taskCount() == NoVal.NO_VAL ? 1 : job.taskCount();
    return Math.max(
        Math.max(perJob, perNode * nodes), Math.max(perSocket * nodes * sockets, perTask * tasks));
  }

  /** How much each of a job's nodes has of it at least. */
  public long onEachNode(JobRequest job) {
    long ofTasks = perTask * Math.max(1, job.tasksPerNode());
    return Math.max(Math.max(1, ofTasks), Math.max(perNode, perSocket));
  }

  /** True if there are to be none, as {@code --gres=gpu:0} has it. */
  boolean isNothing() {
    return isWithoutCount() && cpusEach == 0 && memoryMiBEach == 0;
  }

  /** True if it says only what comes with each, not how many there are to be. */
  boolean isWithoutCount() {
    return perJob == 0 && perNode == 0 && perSocket == 0 && perTask == 0;
  }
}
