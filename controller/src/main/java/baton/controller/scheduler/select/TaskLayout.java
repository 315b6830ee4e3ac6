package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.gres.GresCpus;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.protocol.type.NoVal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * How many tasks, and CPUs for them, each chosen node gets: one task everywhere, then core by core
 * around the nodes.
 */
final class TaskLayout {
  private final JobRequest request;
  private final int[] available;
  private final int[] perCore;
  private final int cpusPerTask;
  private final List<NodeOffer> offers;

  /** CPUs that each node's tasks use. */
  final int[] cpus;

  /** Tasks of each node. */
  final int[] tasks;

  /**
   * Lays out.
   *
   * @param offers the chosen nodes
   * @param available CPUs taken on each
   * @param asGiven whether a given number of tasks is laid out as it is
   * @param listed the tasks of each node, where a list or the choice of nodes has settled them
   */
  TaskLayout(
      JobRequest request,
      List<NodeOffer> offers,
      int[] available,
      boolean asGiven,
      Map<NodeName, Integer> listed) {
    this.request = request;
    this.offers = offers;
    this.available = available;
    this.cpus = new int[available.length];
    this.tasks = new int[available.length];
    this.perCore =
        offers.stream()
            .mapToInt(offer -> NodeCapacity.cpusOfCore(offer.node().definition()))
            .toArray();
    this.cpusPerTask = NodeCapacity.cpusPerTask(request);
    boolean counted = request.taskCount() != NoVal.NO_VAL && request.taskCount() > 0;
    long wanted = asGiven && counted && !request.overcommit() ? request.taskCount() : mostTasks();
    // MinNodes may give a job more nodes than tasks, and each node needs a CPU
    layOut(Math.max(wanted, available.length), listed);
    // slurmctld then never starts the job. The spare CPUs alone may leave a node below its minimum.
    boolean isShort = asGiven && !counted && IntStream.of(tasks).sum() < wanted;
    int least = isShort && !request.overcommit() ? request.minCpusPerNode() : 0;
    if (request.tasksPerNode() > 0 && cpusPerTask == 1 && !furtherTasksShareCpus()) {
      addCpusOfDevices();
    }
    for (int n = 0; n < cpus.length; n++) {
      NodeOffer offer = offers.get(n);
      // 24.05 offers the CPUs of devices, but gives overcommitted tasks no more than their own
      int ofDevices = furtherTasksShareCpus() && offer.bringsCpus() ? 0 : offer.leastCpus();
      cpus[n] = Math.max(cpus[n], Math.min(available[n], Math.max(least, ofDevices)));
    }
  }

  /**
   * The tasks of a job with a total of devices, such as --gpus. slurmctld settles them as it takes
   * the nodes: each gets as many as its CPUs hold, and leaves one for each later node.
   *
   * @param taken CPUs by node, in the order of taking
   * @return nothing where the job's tasks go around its nodes instead
   */
  static Map<NodeName, Integer> besideDevices(JobRequest request, Map<NodeName, Integer> taken) {
    boolean settles =
        request.taskCount() != NoVal.NO_VAL
            && !request.overcommit()
            && request.cpusPerTres() == null
            && TaskDistribution.base(request.taskDistribution()) != TaskDistribution.PLANE
            && GresRequest.of(request).needs().stream().anyMatch(need -> need.perJob() > 0);
    if (!settles) {
      return Map.of();
    }
    Map<NodeName, Integer> tasks = new HashMap<>();
    long spare = Math.max(0, request.taskCount() - taken.size());
    for (Map.Entry<NodeName, Integer> node : taken.entrySet()) {
      int fit = Math.max(1, node.getValue() / NodeCapacity.cpusPerTask(request));
      int more = (int) Math.min(spare, fit - 1);
      tasks.put(node.getKey(), 1 + more);
      spare -= more;
    }
    return Collections.unmodifiableMap(tasks);
  }

  /**
   * CPUs that come with devices are the job's also where it has no task for them. Beside larger
   * tasks it gets only {@link NodeOffer#leastCpus}.
   */
  private void addCpusOfDevices() {
    long missing =
        GresCpus.ofJob(GresRequest.of(request), request, cpus.length) - IntStream.of(cpus).sum();
    boolean progress = true;
    while (missing > 0 && progress) {
      progress = false;
      for (int n = 0; n < cpus.length && missing > 0; n++) {
        if (cpus[n] < available[n]) {
          cpus[n]++;
          missing--;
          progress = true;
        }
      }
    }
  }

  private long mostTasks() {
    int nodes = available.length;
    long most = (long) nodes * Math.max(1, request.tasksPerNode());
    most = Math.max(most, Math.max(request.minCpus(), (long) nodes * request.minCpusPerNode()));
    most = Math.max(most, GresCpus.ofJob(GresRequest.of(request), request, nodes));
    if (request.overcommit() && request.taskCount() != NoVal.NO_VAL) {
      return Math.max(nodes, Math.min(IntStream.of(available).sum(), request.taskCount()));
    }
    if (cpusPerTask > 1) {
      most =
          request.tasksPerNode() == 0 ? most / cpusPerTask : (long) request.tasksPerNode() * nodes;
    }
    return Math.max(1, most);
  }

  private void layOut(long most, Map<NodeName, Integer> listed) {
    long placed = 0;
    for (int n = 0; n < available.length && placed < most; n++) {
      place(n);
      placed++;
    }
    for (int n = 0; n < available.length && !listed.isEmpty(); n++) {
      int own = listed.getOrDefault(offers.get(n).node().name(), 0);
      while (tasks[n] < own && placed < most && hasRoom(n)) {
        place(n);
        placed++;
      }
    }
    // tasks fill the cores that are begun before they take new ones
    for (int n = 0; n < available.length && !hasPlanes(); n++) {
      int spare = Math.floorMod(-cpus[n], perCore[n]) / cpusPerTask;
      for (int t = 0; t < spare && placed < most && hasRoom(n); t++) {
        place(n);
        placed++;
      }
    }
    int[] ofBegunCores = cpus.clone();
    boolean progress = true;
    while (placed < most && progress) {
      progress = false;
      for (int n = 0; n < available.length && placed < most; n++) {
        int together = tasksInTurn(n);
        for (int t = 0; t < together && placed < most && hasRoom(n); t++) {
          place(n);
          placed++;
          progress = true;
        }
      }
    }
    if (!request.overcommit()) {
      addSpareCpus(most - placed);
    } else if (furtherTasksShareCpus()) {
      System.arraycopy(ofBegunCores, 0, cpus, 0, cpus.length);
    }
  }

  /** Overcommitted tasks begin no further core, unless they or their devices ask for their own. */
  private boolean furtherTasksShareCpus() {
    GresOffer gres = offers.get(0).gres();
    return request.overcommit()
        && request.tresPerTask() == null
        && (gres == null || !gres.keepsCpus());
  }

  private boolean hasPlanes() {
    return !furtherTasksShareCpus()
        && TaskDistribution.base(request.taskDistribution()) == TaskDistribution.PLANE
        && NodeCapacity.isLimit(request.planeSize());
  }

  /** A node takes tasks until they fill a core, or a plane. */
  private int tasksInTurn(int n) {
    if (hasPlanes()) {
      return request.planeSize() - tasks[n] % request.planeSize();
    }
    return Math.max(1, perCore[n] / cpusPerTask);
  }

  /** Tasks that fit on no node get the CPUs that the others leave, and share the rest. */
  private void addSpareCpus(long homeless) {
    long left = homeless;
    boolean progress = true;
    while (left > 0 && progress) {
      progress = false;
      for (int n = 0; n < cpus.length && left > 0; n++) {
        int here = (int) Math.min(left, Math.max(1, perCore[n] / cpusPerTask));
        progress |= cpus[n] < available[n];
        cpus[n] = Math.min(available[n], cpus[n] + here * cpusPerTask);
        left -= here;
      }
    }
  }

  private boolean hasRoom(int n) {
    boolean limited = request.tasksPerNode() > 0 && tasks[n] >= request.tasksPerNode();
    GresOffer.Share share = offers.get(n).share();
    boolean served = share == null || share.mostTasks() == 0 || tasks[n] < share.mostTasks();
    return !limited && served && available[n] - cpus[n] >= cpusPerTask;
  }

  private void place(int n) {
    tasks[n]++;
    cpus[n] = Math.min(available[n], cpus[n] + cpusPerTask);
  }

  /**
   * The tasks for which each node needs devices. Under --overcommit, those that have no CPUs of
   * their own go around the nodes, as far as their devices reach.
   */
  int[] tasksWithDevices() {
    if (!request.overcommit() || request.taskCount() == NoVal.NO_VAL) {
      return tasks;
    }
    int[] all = tasks.clone();
    long left = request.taskCount() - IntStream.of(tasks).sum();
    boolean progress = true;
    while (left > 0 && progress) {
      progress = false;
      for (int n = 0; n < all.length && left > 0; n++) {
        GresOffer.Share share = offers.get(n).share();
        boolean limited = request.tasksPerNode() > 0 && all[n] >= request.tasksPerNode();
        if (share != null && all[n] < share.mostTasks() && !limited) {
          all[n]++;
          left--;
          progress = true;
        }
      }
    }
    return all;
  }

  /** The tasks that the job has asked for, as far as they were laid out here. */
  int taskCount(int n) {
    return request.taskCount() == NoVal.NO_VAL ? 1 : Math.min(tasks[n], 0xffff);
  }
}
