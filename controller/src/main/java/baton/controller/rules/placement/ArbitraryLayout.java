package baton.controller.rules.placement;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * {@code --distribution=arbitrary}: the node list names the node of each task, so it may name a
 * node several times.
 *
 * <p>Source: 23.11 src/slurmctld/job_mgr.c, 24.05-26.05 src/common/job_record.c.
 */
public final class ArbitraryLayout {
  private ArbitraryLayout() {}

  public static boolean isAskedBy(JobRequest request) {
    return TaskDistribution.base(request.taskDistribution()) == TaskDistribution.ARBITRARY;
  }

  /** How many tasks each node gets; empty where the list does not say that of all tasks. */
  public static Map<NodeName, Integer> tasksByNode(JobRequest request, Release release) {
    if (!isAskedBy(request) || !Behaviour.ARBITRARY_LISTS_ARE_BINDING.in(release)) {
      return Map.of();
    }
    Map<NodeName, Integer> tasks = counted(request.requiredNodes());
    boolean hasMore = request.taskCount() != NoVal.NO_VAL && request.taskCount() > sum(tasks);
    return hasMore ? Map.of() : tasks;
  }

  /** The CPUs that a node needs for so many of a job's tasks. */
  public static long cpus(JobRequest request, int tasks) {
    // --overcommit does not take away what --cpus-per-task or --tres-per-task gives each task
    long running = request.overcommit() && request.tresPerTask() == null ? 1 : tasks;
    return Math.max(running * NodeCapacity.cpusPerTask(request), request.minCpusPerNode());
  }

  /** Whether a node's usable CPUs hold the tasks that the list gives it, if it gives it any. */
  public static boolean fits(JobRequest request, Integer tasks, int usableCpus) {
    return tasks == null || cpus(request, tasks) <= usableCpus;
  }

  /**
   * Why a submission is refused; null if it is not. Whether the tasks fit their nodes is asked
   * later: a job that is held, or that exceeds its partition, is queued without that question.
   */
  public static SlurmError refusal(JobRequest asked, ClusterState state) {
    if (!isAskedBy(asked) || asked.requiredNodes() == null) {
      return null;
    }
    Release release = EmulatedRelease.of(state.config());
    return mismatch(asked.requiredNodes(), asked.minNodes(), asked.taskCount(), release);
  }

  /**
   * Why slurmctld would not accept a job with this list and these counts; null if it would. It does
   * not start on a state that holds such a job, either.
   */
  public static SlurmError mismatch(String list, long minNodes, long taskCount, Release release) {
    if (!Behaviour.ARBITRARY_LISTS_ARE_BINDING.in(release)) {
      return null;
    }
    Map<NodeName, Integer> tasks = counted(list);
    if (tasks.size() != minNodes) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    boolean differs = taskCount != sum(tasks);
    return differs && Behaviour.ARBITRARY_LISTS_NAME_EACH_TASK.in(release)
        ? SlurmError.ESLURM_BAD_TASK_COUNT
        : null;
  }

  private static long sum(Map<NodeName, Integer> tasks) {
    return tasks.values().stream().mapToLong(Integer::longValue).sum();
  }

  private static Map<NodeName, Integer> counted(String list) {
    Map<NodeName, Integer> tasks = new HashMap<>();
    try {
      for (String host : list == null ? HostList.empty() : HostList.parse(list)) {
        tasks.merge(NodeName.of(host), 1, Integer::sum);
      }
    } catch (HostListException notAList) {
      return Map.of();
    }
    return Collections.unmodifiableMap(tasks);
  }
}
