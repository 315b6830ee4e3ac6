package baton.controller.rules.step;

import baton.controller.model.NodeResources;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a step gets of its job, or why it gets nothing: nodes, the tasks of each, cores, CPUs and
 * memory. Pure; any thread.
 */
public final class StepPlacement {

  /**
   * A place for a step.
   *
   * @param shares by node, in the job's order; empty when refused
   * @param nodeList the nodes as srun is told them
   * @param taskCount tasks
   * @param cpusPerTask CPUs of each; 0 if they do not divide evenly
   * @param cpuCount CPUs of the job that it takes
   * @param memory memory in force, as in the request
   * @param memoryForAll true when it has all memory of its nodes, uncounted
   * @param nextNode the node that the job's next step is offered first, by its number in the job;
   *     of a step that was refused, too
   * @param refusal null unless refused
   * @param numbered whether slurmctld has given the step its id by the time of the refusal
   */
  public record OnNode(
      List<StepShare> shares,
      String nodeList,
      long taskCount,
      int cpusPerTask,
      long cpuCount,
      long memory,
      boolean memoryForAll,
      int nextNode,
      SlurmError refusal,
      boolean numbered) {
    public OnNode {
      shares = List.copyOf(shares);
    }

    static OnNode refused(int nextNode, SlurmError refusal) {
      return new OnNode(List.of(), null, 0, 0, 0, 0, false, nextNode, refusal, false);
    }

    static OnNode refusedLate(int nextNode, SlurmError refusal) {
      return new OnNode(List.of(), null, 0, 0, 0, 0, false, nextNode, refusal, true);
    }
  }

  /**
   * The names that a step may use, in the whole cluster.
   *
   * @param isNode tells names of nodes
   * @param isFeature tells features that a step may wait for
   */
  public record Names(Predicate<String> isNode, Predicate<String> isFeature) {}

  private final StepResources room;
  private final StepRequest request;
  private final GresRequest gres;
  private final long cpusAsked;
  private final int cpusPerTask;
  private final StepCpuRules rules;

  private StepPlacement(
      StepResources room, StepRequest asked, GresRequest gres, StepCpuRules rules) {
    boolean overcommit = StepFlag.OVERCOMMIT.isIn(asked.flags());
    boolean noMemory = asked.memory() == MemoryFlag.PER_CPU || asked.memory() == NoVal.NO_VAL64;
    this.room = room;
    this.gres = gres;
    this.rules = rules;
    this.cpusAsked = asked.cpuCount();
    this.request =
        asked.toBuilder()
            .cpuCount(overcommit ? 0 : asked.cpuCount())
            .memory(noMemory ? 0 : asked.memory())
            .build();
    this.cpusPerTask =
        rules.statedCpusPerTask() > 0 ? rules.statedCpusPerTask() : evenCpusPerTask();
  }

  /**
   * Places a step.
   *
   * @param room what the job has left
   * @param request what is asked, with its distribution decided
   * @param gres what of that are generic resources
   */
  public static OnNode of(
      StepResources room, StepRequest request, GresRequest gres, StepCpuRules rules, Names known) {
    return new StepPlacement(room, request, gres, rules).place(known);
  }

  /** CPUs of each task, when they divide evenly and the job's nodes have room for all tasks so. */
  private int evenCpusPerTask() {
    long tasks = request.taskCount();
    if (bringsCpus() || request.cpuCount() == 0 || tasks == 0 || request.cpuCount() % tasks != 0) {
      return 0;
    }
    long each = Math.max(1, request.cpuCount() / tasks);
    long fit = 0;
    for (int n = 0; n < room.size(); n++) {
      int cpus = rules.cpusOf(room, n);
      if (each > cpus) {
        return 0;
      }
      fit += cpus / each;
    }
    return fit < tasks ? 0 : (int) each;
  }

  /** True if the step has as many CPUs as its devices bring. */
  private boolean bringsCpus() {
    return request.cpusPerTres() != null
        && Behaviour.GPUS_OF_STEPS_BRING_CPUS.in(EmulatedRelease.of(room.config()));
  }

  private OnNode place(Names known) {
    PickedNodes picked = StepNodeChoice.of(room, request, gres, rules, cpusPerTask, known);
    if (picked.refusal() != null) {
      return OnNode.refused(picked.nextNode(), picked.refusal());
    }
    int[] chosen = picked.nodes().stream().toArray();
    long tasks = request.taskCount();
    if (tasks == NoVal.NO_VAL) {
      boolean cpus = request.cpuCount() != NoVal.NO_VAL;
      tasks = cpus ? request.cpuCount() : chosen.length;
    }
    if (tasks < 1 || tasks > (long) chosen.length * room.config().maxTasksPerNode()) {
      return OnNode.refused(picked.nextNode(), SlurmError.ESLURM_BAD_TASK_COUNT);
    }
    List<String> names = new ArrayList<>();
    for (int n : chosen) {
      names.add(room.node(n).name().value());
    }
    Optional<List<Longs>> map = taskMap(chosen, names, (int) tasks);
    if (map.isEmpty()) {
      boolean memory = request.memory() != 0;
      return OnNode.refusedLate(
          picked.nextNode(),
          memory ? SlurmError.ESLURM_INVALID_TASK_MEMORY : SlurmError.SLURM_ERROR);
    }
    return shares(picked, names, map.get(), tasks);
  }

  private boolean isArbitrary() {
    return TaskDistribution.base(request.taskDistribution()) == TaskDistribution.ARBITRARY;
  }

  private Optional<List<Longs>> taskMap(int[] chosen, List<String> names, int tasks) {
    if (isArbitrary()) {
      return arbitrary(names, tasks);
    }
    int[] cpus = new int[chosen.length];
    int[] each = new int[chosen.length];
    StepGresAvailability devices = new StepGresAvailability(room, request, gres);
    for (int i = 0; i < chosen.length; i++) {
      long beside = devices.cpus(chosen[i], cpusPerTask, chosen.length - i, has(StepFlag.OVERLAP));
      devices.found();
      cpus[i] = (int) Math.min(beside, usableCpus(chosen[i]));
      each[i] = cpusOfTask(chosen[i]);
    }
    return new RankOrder(room)
        .tasks(
            request,
            chosen,
            tasks,
            cpus,
            each,
            SelectTypeParameter.CR_PACK_NODES.isIn(room.config().selectTypeParameters()));
  }

  private Optional<List<Longs>> arbitrary(List<String> names, int tasks) {
    if (request.nodes() == null) {
      return Optional.empty();
    }
    try {
      List<String> hosts = HostList.parse(request.nodes()).hosts();
      boolean fits = hosts.size() == tasks && new HashSet<>(names).containsAll(hosts);
      return fits ? Optional.of(TaskMap.arbitrary(names, hosts)) : Optional.empty();
    } catch (HostListException notAList) {
      return Optional.empty();
    }
  }

  /** CPUs that the step's tasks can be laid out on. */
  private int usableCpus(int n) {
    int cpus = room.held(n).cpus();
    int used = room.used(n).cpus();
    if (room.oneThreadPerCore(request.threadsPerCore())) {
      int threads = Math.max(1, room.definition(n).threadsPerCore());
      cpus /= threads;
      used /= threads;
    }
    int usable = has(StepFlag.OVERLAP) ? cpus : Math.max(0, cpus - used);
    if ((request.memory() & MemoryFlag.PER_CPU) != 0 && room.memoryCounts()) {
      long left = room.left(n).memoryMiB();
      usable = (int) Math.min(usable, Math.max(0, left) / (request.memory() & ~MemoryFlag.PER_CPU));
    }
    return usable;
  }

  /** A task that must have a core for itself counts as its threads. */
  private int cpusOfTask(int n) {
    if (room.oneThreadPerCore(request.threadsPerCore())) {
      return cpusPerTask;
    }
    int threads = threads(n);
    boolean alone =
        (rules.ownTasksPerCore() ? request.tasksPerCore() : room.job().request().tasksPerCore())
            == 1;
    return alone && cpusPerTask < threads ? threads : cpusPerTask;
  }

  private int threads(int n) {
    if (request.threadsPerCore() != NoVal.NO_VAL16) {
      return request.threadsPerCore();
    }
    int ofJob = room.job().request().threadsPerCore();
    return ofJob != NoVal.NO_VAL16 ? ofJob : Math.max(1, room.definition(n).threadsPerCore());
  }

  private boolean has(StepFlag flag) {
    return flag.isIn(request.flags());
  }

  private OnNode shares(PickedNodes picked, List<String> names, List<Longs> map, long tasks) {
    int[] chosen = picked.nodes().stream().toArray();
    boolean allCores =
        !has(StepFlag.OVERCOMMIT)
            && cpusAsked == room.totalCpus()
            && (!limitsTasksPerCore()
                || request.tasksPerCore() == room.job().request().threadsPerCore());
    boolean allMemory = request.memory() == 0;
    StepGresSelection taking = new StepGresSelection(room, request, gres);
    List<StepShare> shares = new ArrayList<>();
    long cpuCount = 0;
    for (int i = 0; i < chosen.length; i++) {
      int n = chosen[i];
      int here = map.get(i).size();
      StepGresSelection.Taken devices = taking.take(n, here, chosen.length - i);
      if (!devices.isEnough()) {
        return OnNode.refusedLate(picked.nextNode(), SlurmError.ESLURM_INSUFFICIENT_GRES);
      }
      long ofTasks = cpusOfTasks(n, here, devices.cpus());
      long cpus = cpusTaken(n, ofTasks);
      StepCoreSelection.Taken cores =
          allCores
              ? new StepCoreSelection.Taken(room.held(n).cores(), null)
              : cores(
                  n, taking.cores(n, devices.gres(), isBound()), here, ofTasks, devices.cpus() > 0);
      if (cores.refusal() != null) {
        return OnNode.refusedLate(picked.nextNode(), cores.refusal());
      }
      cpuCount += cpus;
      allMemory &= devices.memoryMiB() == 0;
      long memoryMiB =
          request.memory() == 0 && devices.memoryMiB() > 0 && room.memoryCounts()
              ? devices.memoryMiB()
              : memory(n, rules.ownTasksPerCore() ? ofTasks : (long) here * cpusPerTask);
      Resources held =
          new Resources(cores.cores(), Math.toIntExact(cpus), memoryMiB, devices.gres());
      shares.add(NodeResources.stepShare(room.node(n).name(), held).taskIds(map.get(i)).build());
    }
    return new OnNode(
        shares,
        HostList.of(names).ranged(),
        tasks,
        cpusPerTask,
        cpuCount,
        request.memory(),
        allMemory,
        picked.nextNode(),
        null,
        true);
  }

  /** True if the job may have only cores near its devices. */
  private boolean isBound() {
    return RequestFlag.GRES_ENFORCE_BINDING.isIn(room.job().request().bitFlags());
  }

  private boolean limitsTasksPerCore() {
    return rules.ownTasksPerCore() && NodeCapacity.isLimit(request.tasksPerCore());
  }

  /**
   * The CPUs of a node's tasks. Under --ntasks-per-core, each task fills its part of a core.
   *
   * @param ofDevices CPUs that come with devices; 0 for none
   */
  private long cpusOfTasks(int n, int tasks, long ofDevices) {
    long cpus = ofDevices > 0 ? Math.max(tasks, ofDevices) : (long) tasks * cpusPerTask;
    int unit = limitsTasksPerCore() ? Math.max(1, cpusOfCore(n) / request.tasksPerCore()) : 1;
    long each = cpus / Math.max(1, tasks);
    return each % unit == 0 ? cpus : (each / unit + 1) * unit * tasks;
  }

  private StepCoreSelection.Taken cores(
      int n, List<BitString> among, int tasks, long cpus, boolean byDevices) {
    int perCore = cpusOfCore(n);
    boolean together = byDevices || rules.sharesCores() || cpusPerTask <= perCore;
    long needed =
        cpus == 0
            ? tasks
            : together
                ? (cpus + perCore - 1) / perCore
                : (long) tasks * ((cpusPerTask + perCore - 1) / perCore);
    int ofNode = Math.max(1, room.definition(n).coresPerSocket()) * room.definition(n).sockets();
    boolean all = has(StepFlag.WHOLE) || tasks == ofNode;
    long most = room.held(n).cpus();
    if (rules.sharesCores()) {
      long fit = (long) ofNode * (limitsTasksPerCore() ? request.tasksPerCore() : perCore);
      all &= tasks <= fit || has(StepFlag.OVERCOMMIT);
      long ofJob = rules.needsAllThreads() ? most / perCore : Math.ceilDiv(most, perCore);
      most = has(StepFlag.OVERCOMMIT) ? needed : ofJob;
    }
    if (!all && needed > most) {
      return new StepCoreSelection.Taken(null, SlurmError.ESLURM_TOO_MANY_REQUESTED_CPUS);
    }
    long count = all ? room.held(n).cpus() : needed;
    long ofTask = tasks == 0 ? 1 : (count + (rules.sharesCores() ? tasks - 1 : 0)) / tasks;
    return StepCoreSelection.of(room, n, among, request, rules, count, Math.max(1, ofTask), all);
  }

  /** CPUs of the job that the tasks of one node take; whole cores where threads are left out. */
  private long cpusTaken(int n, long ofTasks) {
    if (has(StepFlag.WHOLE)) {
      return room.held(n).cpus();
    }
    long cpus = ofTasks;
    int asked = room.threadsAsked(request.threadsPerCore());
    int used = room.threadsUsed(n);
    if (asked != NoVal.NO_VAL16 && asked < used && !rules.singleThreads()) {
      cpus = (cpus + asked - 1) / asked * used;
    }
    return cpus;
  }

  private long memory(int n, long ofTasks) {
    if (!room.memoryCounts()) {
      return 0;
    }
    if (request.memory() == 0) {
      return room.held(n).memoryMiB();
    }
    if ((request.memory() & MemoryFlag.PER_CPU) == 0) {
      return request.memory();
    }
    long cpus = ofTasks;
    if (has(StepFlag.WHOLE)) {
      cpus = room.held(n).cpus();
      int asked = room.threadsAsked(request.threadsPerCore());
      int used = room.threadsUsed(n);
      if (asked != NoVal.NO_VAL16 && asked < used) {
        cpus = (cpus + used - 1) / used * asked;
      }
    }
    return cpus * (request.memory() & ~MemoryFlag.PER_CPU);
  }

  /** CPUs of a core that tasks use; 1 where a core is one CPU, or one thread of it is used. */
  private int cpusOfCore(int n) {
    boolean one = room.oneThreadPerCore(request.threadsPerCore()) || room.threadsUsed(n) == 1;
    return one ? 1 : Math.max(1, threads(n));
  }
}
