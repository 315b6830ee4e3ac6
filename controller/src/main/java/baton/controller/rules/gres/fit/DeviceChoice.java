package baton.controller.rules.gres.fit;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresCpus;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which devices a job gets on its nodes, once its cores are chosen.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_common/gres_select_filter.c,
 * 24.05-26.05 src/plugins/select/cons_tres/gres_select_filter.c.
 */
public final class DeviceChoice {
  private final JobRequest request;
  private final GresRules rules;
  private final List<List<DevicePick>> picks = new ArrayList<>();

  /** What the job has so far of what it asks for as a whole. */
  private final Map<GresNeed, Long> sofar = new HashMap<>();

  /**
   * A node of the job.
   *
   * @param offer what it offers
   * @param share what the job can have of that
   * @param cores the cores that it has there
   * @param tasks its tasks there
   */
  public record NodeShare(GresOffer offer, GresOffer.Share share, BitString cores, int tasks) {
    long[] coresBySocket() {
      NodeDefinition node = offer.node();
      long[] counts = new long[node.sockets()];
      for (int s = 0; s < counts.length; s++) {
        counts[s] = cores.cardinality(s * node.coresPerSocket(), (s + 1) * node.coresPerSocket());
      }
      return counts;
    }
  }

  private DeviceChoice(JobRequest request, GresRules rules) {
    this.request = request;
    this.rules = rules;
  }

  /** What the job gets on each of these nodes; null if they do not have enough together. */
  public static List<Gres> of(JobRequest request, GresRules rules, List<NodeShare> places) {
    DeviceChoice choice = new DeviceChoice(request, rules);
    for (int i = 0; i < places.size(); i++) {
      choice.pick(places.get(i), places.size() - i);
    }
    return choice.complete() ? choice.result() : null;
  }

  private void pick(NodeShare place, int nodesLeft) {
    List<DevicePick> here = new ArrayList<>();
    for (SocketGres gres : place.share().gres()) {
      long[] coresBySocket = place.coresBySocket();
      DevicePick pick = new DevicePick(place.offer().stock(), gres, coresBySocket, rules);
      GresNeed need = gres.need;
      if (GresKind.isShare(gres.stock.name()) && pick.hasDevices()) {
        pick.shares(need.perNode() > 0 ? need.perNode() : need.perTask() * place.tasks());
      } else if (need.perNode() > 0) {
        pick.perNode(need.perNode());
      } else if (need.perSocket() > 0) {
        pick.perSocket(need.perSocket());
      } else if (need.perTask() > 0) {
        pick.perTask(need.perTask(), tasksBySocket(place));
      } else if (need.perJob() > 0) {
        long had = sofar.getOrDefault(need, 0L);
        pick.perJob(mostHere(place, gres, need.perJob() - had - (nodesLeft - 1)));
      }
      long due = due(need, place);
      if (pick.count() < due && !GresKind.isShare(gres.stock.name())) {
        // a device that is far from the job's cores is better than a task without one
        pick.more(due - pick.count());
      }
      sofar.merge(need, pick.count(), Long::sum);
      here.add(pick);
    }
    picks.add(here);
  }

  /** The fewest that the job must have of a thing on one node. */
  private long due(GresNeed need, NodeShare place) {
    if (need.perNode() > 0) {
      return need.perNode();
    }
    return need.perSocket() > 0
        ? need.perSocket() * GresCpus.sockets(request)
        : need.perTask() * place.tasks();
  }

  private long mostHere(NodeShare place, SocketGres gres, long wanted) {
    int cpusEach = gres.cpusEach(NodeCapacity.cpusPerTask(request));
    long most = rules.followCores() ? Math.min(wanted, gres.total) : wanted;
    if (cpusEach > 0 && (gres.need.cpusEach() > 0 || gres.need.tasksEach() > 0)) {
      long cpus =
          (long) place.cores().cardinality() * NodeCapacity.cpusOfCore(place.offer().node());
      most = Math.min(most, cpus / cpusEach);
    }
    return most;
  }

  /** What is still missing may come from sockets where the job has no cores. */
  private boolean complete() {
    for (List<DevicePick> here : picks) {
      for (DevicePick pick : here) {
        GresNeed need = pick.need();
        boolean alone =
            need.perJob() > 0
                && need.perNode() == 0
                && need.perSocket() == 0
                && need.perTask() == 0;
        long missing = need.perJob() - sofar.getOrDefault(need, 0L);
        if (alone && missing > 0) {
          sofar.merge(need, pick.more(missing), Long::sum);
        }
      }
    }
    return sofar.entrySet().stream().allMatch(one -> ofJob(one.getKey()) <= one.getValue());
  }

  /** The fewest that the job must have of a thing on all nodes together. */
  private long ofJob(GresNeed need) {
    if (need.perTask() == 0) {
      return need.perJob();
    }
    boolean counted = request.taskCount() != NoVal.NO_VAL && !request.overcommit();
    return counted ? need.perTask() * request.taskCount() : 0;
  }

  private List<Gres> result() {
    List<Gres> all = new ArrayList<>();
    for (List<DevicePick> here : picks) {
      Gres sum = Gres.NONE;
      for (DevicePick pick : here) {
        sum = sum.plus(pick.gres());
      }
      all.add(sum);
    }
    return all;
  }

  /** How many tasks run on each socket, core after core. */
  private long[] tasksBySocket(NodeShare place) {
    long[] cores = place.coresBySocket();
    long[] tasks = new long[cores.length];
    int threads = NodeCapacity.usedOfCore(request, place.offer().node());
    int cpusPerTask = NodeCapacity.cpusPerTask(request);
    if (rules.follow(Behaviour.TASKS_SPREAD_OVER_SPARE_CORES) && place.tasks() > 0) {
      cpusPerTask = Math.max(cpusPerTask, place.cores().cardinality() * threads / place.tasks());
    }
    boolean given = request.tasksPerCore() != NoVal.INFINITE16 && request.tasksPerCore() != 0;
    int perCore = given ? request.tasksPerCore() : Math.max(1, threads / cpusPerTask);
    int coresOfTask = given ? 1 : Math.max(1, cpusPerTask / threads);
    long left = place.tasks();
    for (int s = 0; s < cores.length && left > 0; s++) {
      long fit = (cores[s] + coresOfTask - 1) / coresOfTask * perCore;
      boolean limited =
          request.tasksPerSocket() != NoVal.INFINITE16 && request.tasksPerSocket() != 0;
      fit = limited ? Math.min(fit, request.tasksPerSocket()) : fit;
      tasks[s] = Math.min(fit, left);
      left -= tasks[s];
    }
    // Threads of one core may serve more tasks than its socket is to have: each needs its devices.
    for (int s = 0; s < cores.length && left > 0; s++) {
      long more = Math.min(left, Math.max(0, cores[s] * threads / cpusPerTask - tasks[s]));
      tasks[s] += more;
      left -= more;
    }
    return tasks;
  }
}
