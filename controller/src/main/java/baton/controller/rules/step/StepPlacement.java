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
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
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
      SlurmError refusal) {
    public OnNode {
      shares = List.copyOf(shares);
    }

    static OnNode refused(int nextNode, SlurmError refusal) {
      return new OnNode(List.of(), null, 0, 0, 0, 0, false, nextNode, refusal);
    }
  }

  private final StepResources room;
  private final StepRequest request;
  private final GresRequest gres;
  private final long cpusAsked;
  private final int cpusPerTask;
  private final boolean sharesCores;

  private StepPlacement(
      StepResources room, StepRequest asked, GresRequest gres, boolean sharesCores) {
    boolean overcommit = StepFlag.OVERCOMMIT.isIn(asked.flags());
    boolean noMemory = asked.memory() == MemoryFlag.PER_CPU || asked.memory() == NoVal.NO_VAL64;
    this.room = room;
    this.gres = gres;
    this.sharesCores = sharesCores;
    this.cpusAsked = asked.cpuCount();
    this.request =
        asked.toBuilder()
            .cpuCount(overcommit ? 0 : asked.cpuCount())
            .memory(noMemory ? 0 : asked.memory())
            .build();
    this.cpusPerTask = evenCpusPerTask();
  }

  /**
   * Places a step.
   *
   * @param room what the job has left
   * @param request what is asked, with its distribution decided
   * @param gres what of that are generic resources
   * @param sharesCores whether threads of one core may be for different tasks
   * @param isNode tells names of the cluster's nodes
   */
  public static OnNode of(
      StepResources room,
      StepRequest request,
      GresRequest gres,
      boolean sharesCores,
      Predicate<String> isNode) {
    return new StepPlacement(room, request, gres, sharesCores).place(isNode);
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
      int cpus = room.held(n).cpus();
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

  private OnNode place(Predicate<String> isNode) {
    PickedNodes picked = StepNodeChoice.of(room, request, gres, cpusPerTask, isNode);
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
      return OnNode.refused(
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
    boolean alone = room.job().request().tasksPerCore() == 1;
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
    boolean allCores = !has(StepFlag.OVERCOMMIT) && cpusAsked == room.totalCpus();
    boolean allMemory = request.memory() == 0;
    StepGresSelection taking = new StepGresSelection(room, request, gres);
    List<StepShare> shares = new ArrayList<>();
    long cpuCount = 0;
    for (int i = 0; i < chosen.length; i++) {
      int n = chosen[i];
      int here = map.get(i).size();
      StepGresSelection.Taken devices = taking.take(n, here, chosen.length - i);
      if (!devices.isEnough()) {
        return OnNode.refused(picked.nextNode(), SlurmError.ESLURM_INSUFFICIENT_GRES);
      }
      long given = devices.cpus() == 0 ? 0 : Math.max(here, devices.cpus());
      long cpus = cpusTaken(n, here, given);
      StepCoreSelection.Taken cores =
          allCores
              ? new StepCoreSelection.Taken(room.held(n).cores(), null)
              : StepCoreSelection.of(
                  room,
                  n,
                  taking.cores(n, devices.gres(), isBound()),
                  request,
                  here,
                  cpusPerTask,
                  given == 0 && sharesCores ? (long) here * cpusPerTask : given,
                  cpusOfCore(n),
                  room.job().nextStepId());
      if (cores.refusal() != null) {
        return OnNode.refused(picked.nextNode(), cores.refusal());
      }
      cpuCount += cpus;
      allMemory &= devices.memoryMiB() == 0;
      long memoryMiB =
          request.memory() == 0 && devices.memoryMiB() > 0 && room.memoryCounts()
              ? devices.memoryMiB()
              : memory(n, here);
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
        null);
  }

  /** True if the job may have only cores near its devices. */
  private boolean isBound() {
    return RequestFlag.GRES_ENFORCE_BINDING.isIn(room.job().request().bitFlags());
  }

  /**
   * CPUs of the job that the tasks of one node take; whole cores where threads are left out.
   *
   * @param given CPUs that come with devices; 0 for none
   */
  private long cpusTaken(int n, int tasks, long given) {
    if (has(StepFlag.WHOLE)) {
      return room.held(n).cpus();
    }
    long cpus = given > 0 ? given : (long) tasks * cpusPerTask;
    int asked = room.threadsAsked(request.threadsPerCore());
    int used = room.threadsUsed(n);
    if (asked != NoVal.NO_VAL16 && asked < used) {
      cpus = (cpus + asked - 1) / asked * used;
    }
    return cpus;
  }

  private long memory(int n, int tasks) {
    if (!room.memoryCounts()) {
      return 0;
    }
    if (request.memory() == 0) {
      return room.held(n).memoryMiB();
    }
    if ((request.memory() & MemoryFlag.PER_CPU) == 0) {
      return request.memory();
    }
    long cpus = (long) tasks * cpusPerTask;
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
