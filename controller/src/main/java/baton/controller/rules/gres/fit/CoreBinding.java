package baton.controller.rules.gres.fit;

import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Which cores of a node a job may use beside its devices: those of the same sockets, as far as they
 * must or can be. Lives while one node is looked at.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_common/gres_select_filter.c,
 * 24.05-26.05 src/plugins/topology/common/gres_filter.c.
 */
final class CoreBinding {
  private static final long ANY_TASKS = Long.MAX_VALUE;

  private final JobRequest request;
  private final GresRules rules;
  private final boolean bound;
  private final boolean near;
  private final int sockets;
  private final int coresPerSocket;
  private final int perCore;
  private final int threads;
  private final int usedOfCore;
  private final int cpusPerTask;
  private final BitSet cores;
  private int cpus;
  private long leastTasks;
  private long mostTasks;
  private final long step;
  private long leastCores = ANY_TASKS;
  private boolean cpusComeWithDevices;

  /**
   * What a job may use.
   *
   * @param cores the cores
   * @param cpus how many CPUs of them
   * @param leastCpus CPUs that it must have there; 0 for no say
   * @param gres what is left to it of each thing that it asks for
   */
  record Bound(BitSet cores, int cpus, int leastCpus, List<SocketGres> gres) {}

  private CoreBinding(
      JobRequest request,
      NodeDefinition node,
      GresRules rules,
      int cpus,
      BitSet cores,
      boolean near) {
    this.request = request;
    this.rules = rules;
    this.bound = rules.bound();
    this.near = near;
    this.sockets = node.sockets();
    this.coresPerSocket = node.coresPerSocket();
    int all = NodeCapacity.cpusOfCore(node);
    boolean fewer = request.threadsPerCore() != NoVal.NO_VAL16 && request.threadsPerCore() > 0;
    this.threads = fewer ? Math.min(all, request.threadsPerCore()) : all;
    this.perCore = rules.followCores() ? threads : all;
    this.usedOfCore = NodeCapacity.usedOfCore(request, node);
    this.cpusPerTask = NodeCapacity.cpusPerTask(request);
    this.cpus = cpus;
    this.cores = (BitSet) cores.clone();
    tasks(node);
    this.step = leastTasks;
  }

  /**
   * Binds.
   *
   * @param cpus that the job could use without regard to devices
   * @param near whether the job is to have only cores near its devices, if it need not
   * @param whole whether the job gets the whole node
   * @return null if the node cannot give what is asked for together
   */
  static Bound of(
      JobRequest request,
      NodeDefinition node,
      GresRules rules,
      int cpus,
      BitSet cores,
      List<SocketGres> gres,
      boolean near,
      boolean whole) {
    Function<Boolean, Bound> attempt =
        onlyNear -> new CoreBinding(request, node, rules, cpus, cores, onlyNear).bindAll(gres);
    Bound found = attempt.apply(near);
    if (found == null || !rules.follow(Behaviour.GRES_MUST_LEAVE_MIN_CPUS)) {
      return found;
    }
    GresRequest asked = new GresRequest(gres.stream().map(one -> one.need).toList());
    MinCpus minimum = new MinCpus(request, asked, whole, NodeCapacity.usedOfCore(request, node));
    boolean isLost = !near && minimum.losesNode(() -> attempt.apply(true));
    return !isLost && minimum.allows(found.cpus()) ? found : null;
  }

  private Bound bindAll(List<SocketGres> gres) {
    List<SocketGres> own =
        gres.stream()
            .map(SocketGres::copy)
            .sorted(Comparator.comparingInt(CoreBinding::freedom))
            .toList();
    boolean needsSockets = exceedsOnlySocket(own);
    for (SocketGres one : own) {
      if (mostTasks == 0 || !bind(one)) {
        return null;
      }
    }
    Bound found = result(own);
    // FitRule.ONLY_WHOLE_TASKS_FIT: the CPUs of the devices may be fewer than one task needs
    boolean holdsNoTask = mostTasks == 0 && rules.format().atLeast(Format.V5);
    return holdsNoTask || (needsSockets && cpus < request.minCpusPerNode()) ? null : found;
  }

  /**
   * FitRule.DEVICES_LEAVE_MIN_CPUS. slurmctld expects a bound job with --gpus and one CPU for each
   * node on one socket, which must then have the job's minimum.
   */
  private boolean exceedsOnlySocket(List<SocketGres> gres) {
    return bound
        && request.minCpus() < 2 * request.minNodes()
        && rules.format().atLeast(Format.V5)
        && gres.stream().anyMatch(one -> one.need.perJob() > 0 && one.anywhere == 0)
        && IntStream.range(0, sockets)
            .allMatch(socket -> coresOf(socket) * usedOfCore < request.minCpusPerNode());
  }

  /** Those that need certain sockets come first. */
  private static int freedom(SocketGres gres) {
    return (gres.stock.groups().isEmpty() ? 2 : 0) + (gres.need.perSocket() == 0 ? 1 : 0);
  }

  /** How many tasks the node must and can have. */
  private void tasks(NodeDefinition node) {
    long count = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    boolean perSocket =
        request.tasksPerSocket() != NoVal.INFINITE16 && request.tasksPerSocket() != 0;
    int tasksPerCore = rules.tasksPerCore(request);
    boolean perCoreGiven = tasksPerCore != NoVal.INFINITE16 && tasksPerCore != 0;
    leastTasks = 1;
    mostTasks = ANY_TASKS;
    if (request.tasksPerNode() > 0) {
      leastTasks = request.tasksPerNode();
      mostTasks = leastTasks;
    } else if (perSocket) {
      leastTasks = request.tasksPerSocket();
      mostTasks = leastTasks * node.sockets();
    } else if (perCoreGiven) {
      leastTasks = tasksPerCore;
      mostTasks = leastTasks * node.sockets() * node.coresPerSocket();
    } else if (request.tasksPerGpu() != NoVal.NO_VAL16 && request.tasksPerGpu() != 0) {
      long each = rules.evenTasks(request);
      leastTasks = each > 0 ? each : request.tasksPerGpu();
      mostTasks = each > 0 ? each : Math.max(leastTasks, count);
    } else if (request.maxNodes() == 1) {
      leastTasks = Math.max(1, count);
      mostTasks = count == 0 ? ANY_TASKS : count;
    } else if (count == 1 || (count == request.minNodes() && count == request.maxNodes())) {
      mostTasks = 1;
    }
    if (count > 0 && rules.follow(Behaviour.TASKS_LIMIT_GRES_OFFERS)) {
      mostTasks = Math.min(mostTasks, (count + leastTasks - 1) / leastTasks * leastTasks);
    }
    if (!request.overcommit()) {
      long fit = cpus / cpusPerTask;
      mostTasks = fit < leastTasks ? 0 : Math.min(fit, mostTasks);
    }
  }

  private int coresOf(int socket) {
    return cores.get(socket * coresPerSocket, (socket + 1) * coresPerSocket).cardinality();
  }

  /** Takes the last core of a socket away. */
  private void drop(int socket) {
    int last = cores.previousSetBit((socket + 1) * coresPerSocket - 1);
    if (last >= socket * coresPerSocket) {
      cores.clear(last);
      cpus = Math.min(cpus, cores.cardinality() * perCore);
    }
  }

  private boolean bind(SocketGres gres) {
    GresNeed need = gres.need;
    long most = mostHere(gres);
    int socketsAsked =
        request.socketsPerNode() == NoVal.NO_VAL16 ? 1 : Math.max(1, request.socketsPerNode());
    if (most > 0 && (need.perNode() > most || need.perSocket() * socketsAsked > most)) {
      return false;
    }
    if (need.perNode() > 0 && need.perTask() > 0) {
      long tasks = need.perNode() / need.perTask();
      if (tasks == 0 || tasks > mostTasks || tasks < leastTasks) {
        return false;
      }
      mostTasks = Math.min(mostTasks, tasks);
    }
    cpusComeWithDevices |= need.cpusEach() > 0;
    int cpusEach = gres.cpusEach(cpusPerTask);
    boolean divides = cpusEach == 0 && rules.followCores() && !GresKind.isShare(gres.stock.name());
    if (divides && near) {
      cpusEach = evenCpus(need);
    }
    BitSet wanted = new BitSet();
    long count = besideCores(gres, most, cpusEach, wanted);
    if (cpusEach > 0) {
      most = most > 0 ? Math.min(most, cpus / cpusEach) : cpus / cpusEach;
      count = Math.min(count, most);
    }
    if (rules.followCores()) {
      count = most > 0 ? Math.min(count, most) : count;
      count = need.perNode() > 0 ? Math.min(count, need.perNode()) : count;
    }
    if (count == 0 || need.perNode() > count || need.perTask() > count) {
      return false;
    }
    count = limitTasks(gres, count, cpusEach);
    mostTasks = mostTasks == ANY_TASKS ? mostTasks : mostTasks / step * step;
    if (mostTasks == 0) {
      return false;
    }
    if (bound || near) {
      for (int s = 0; s < sockets; s++) {
        while (!wanted.get(s) && coresOf(s) > 0) {
          drop(s);
        }
      }
    }
    if (mostTasks != ANY_TASKS) {
      return fill(gres, wanted, count, cpusEach);
    }
    gres.total = cpusEach > 0 ? Math.min(cpus / cpusEach, gres.total) : gres.total;
    return true;
  }

  /** The most that the job can have here, with one left for each other node; 0 for no limit. */
  private long mostHere(SocketGres gres) {
    long spare =
        gres.need.perJob()
            - (Math.max(request.minNodes(), NodeCapacity.nodesForTasks(request)) - 1);
    return spare > 0 && rules.follow(Behaviour.GRES_FOLLOW_CORES)
        ? Math.min(gres.most, spare)
        : gres.most;
  }

  /** From 24.05 on, where tasks and devices divide evenly, so do CPUs: it is tried at first. */
  private int evenCpus(GresNeed need) {
    long tasks = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    if (tasks == 0 || need.perJob() == 0) {
      return 0;
    }
    if (tasks % need.perJob() == 0) {
      return (int) (tasks / need.perJob()) * cpusPerTask;
    }
    long ofTask = need.perJob() % tasks == 0 ? need.perJob() / tasks : 0;
    return ofTask > 0 && cpusPerTask % ofTask == 0 ? (int) (cpusPerTask / ofTask) : 0;
  }

  /**
   * How much there is beside usable cores; notes the sockets that it takes.
   *
   * @param most how much the job can have here; 0 for no limit
   */
  private long besideCores(SocketGres gres, long most, int cpusEach, BitSet wanted) {
    GresNeed need = gres.need;
    long least = Math.max(1, leastTasks) * cpusPerTask;
    long leastHere = (least + perCore - 1) / perCore;
    long count = gres.anywhere;
    boolean enough = false;
    for (int s : socketOrder()) {
      long here = gres.bySocket[s];
      if ((bound || near) && cpusEach > 0) {
        here = Math.min(here, (long) coresOf(s) * perCore / cpusEach);
      }
      long all = gres.anywhere + here;
      if (need.perSocket() > all || all == 0) {
        if (need.perSocket() > all || bound) {
          gres.total -= gres.bySocket[s];
          gres.bySocket[s] = 0;
        }
        while (near && coresOf(s) > 0 && cores.cardinality() > leastHere) {
          drop(s);
        }
      }
      if ((bound || near) && coresOf(s) == 0) {
        continue;
      }
      count += here;
      boolean takes = rules.followCores() ? (!enough && here > 0) || gres.anywhere > 0 : !enough;
      wanted.set(s, wanted.get(s) || takes);
      boolean suffices =
          (most > 0 && count >= most) || (need.perNode() > 0 && count >= need.perNode());
      enough |= suffices && (rules.followCores() || gres.anywhere == 0);
    }
    return count;
  }

  /** The sockets with most cores first. */
  private List<Integer> socketOrder() {
    return IntStream.range(0, sockets)
        .boxed()
        .sorted(Comparator.comparingInt(s -> -coresOf(s)))
        .toList();
  }

  /** No more tasks than the devices serve; then no more devices than they need. */
  private long limitTasks(SocketGres gres, long available, int cpusEach) {
    GresNeed need = gres.need;
    long count = available;
    if (rules.followCores() && cpusEach > 0) {
      long come = cpusEach * count;
      boolean fewer = come < leastTasks * cpusPerTask || come < request.minCpusPerNode();
      mostTasks = fewer ? leastTasks : Math.min(mostTasks, come / cpusPerTask);
    }
    if (need.perTask() > 0) {
      mostTasks = Math.min(mostTasks, count / need.perTask());
      if (rules.followCores() && need.perNode() == 0) {
        count = Math.min(count, mostTasks * need.perTask());
      }
    }
    if (rules.followCores() && need.tasksEach() > 0) {
      long each = Math.min(count, mostTasks / need.tasksEach());
      mostTasks = Math.min(mostTasks, each * need.tasksEach());
      count = need.perNode() == 0 ? each : count;
    }
    return count;
  }

  /** Leaves as many cores as the tasks need, spread over the sockets of the devices. */
  private boolean fill(SocketGres gres, BitSet wanted, long available, int cpusEach) {
    GresNeed need = gres.need;
    int there = cores.cardinality();
    int ofTask = cpusPerTask;
    if (rules.tasksPerCore(request) == 1) {
      ofTask = (ofTask + threads - 1) / threads * threads;
    }
    long needed = (mostTasks * ofTask + threads - 1) / threads;
    if (needed > there && mostTasks >= leastTasks) {
      // not by counting down: with --overcommit a resource without devices serves billions of tasks
      mostTasks = Math.max(leastTasks - 1, (long) there * threads / ofTask);
      needed = (mostTasks * ofTask + threads - 1) / threads;
    }
    long count = available;
    if (rules.followCores() && need.perNode() == 0) {
      count = need.perTask() > 0 ? Math.min(count, mostTasks * need.perTask()) : count;
      count = need.tasksEach() > 0 ? Math.min(count, mostTasks / need.tasksEach()) : count;
    }
    if (cpusEach > 0) {
      long come = cpusEach * devices(need, wanted, count);
      mostTasks = rules.followCores() ? Math.min(come, mostTasks) : mostTasks;
      needed = Math.max(needed, (come + perCore - 1) / perCore);
    }
    needed = bound ? Math.max(needed, wanted.cardinality()) : needed;
    // a core on each socket of the devices must be within the CPUs that the job may have here
    long least =
        rules.format().atLeast(Format.V5)
            ? (long) wanted.cardinality() * usedOfCore
            : needed * threads;
    if (needed > there || (bound && least > cpus)) {
      return false;
    }
    if (!rules.keepsSockets()) {
      for (int s = 0; s < sockets && !bound && !near; s++) {
        while (!wanted.get(s) && coresOf(s) > 0 && cores.cardinality() > needed) {
          drop(s);
        }
      }
      spread(wanted, needed);
    }
    if (cpusEach > 0) {
      gres.total = Math.min(cpus / cpusEach, gres.total);
      if (need.perNode() > gres.total || need.perTask() > gres.total) {
        return false;
      }
    }
    gres.total = rules.followCores() ? Math.min(count, gres.total) : gres.total;
    if (bound || (rules.followCores() && cpusComeWithDevices)) {
      leastCores = Math.min(leastCores, needed);
    }
    return true;
  }

  private long devices(GresNeed need, BitSet wanted, long count) {
    if (need.perNode() > 0) {
      return need.perNode();
    }
    if (need.perSocket() > 0) {
      return need.perSocket() * wanted.cardinality();
    }
    return need.perTask() > 0 ? need.perTask() * mostTasks : Math.max(1, count);
  }

  /** Takes cores away where there are most, until no more are left than needed. */
  private void spread(BitSet wanted, long needed) {
    while (cores.cardinality() > needed) {
      int fullest = -1;
      for (int s = wanted.nextSetBit(0); s >= 0; s = wanted.nextSetBit(s + 1)) {
        boolean fuller = fullest < 0 || coresOf(s) > coresOf(fullest);
        fullest = coresOf(s) > 0 && fuller ? s : fullest;
      }
      if (fullest < 0) {
        return;
      }
      drop(fullest);
    }
  }

  private Bound result(List<SocketGres> gres) {
    long least = leastCores == ANY_TASKS ? 0 : leastCores * perCore;
    boolean oneTaskPerCore =
        SelectTypeParameter.CR_ONE_TASK_PER_CORE.isIn(rules.selectParameters());
    if (!cpusComeWithDevices && (cpusPerTask > 1 || !oneTaskPerCore) && mostTasks != ANY_TASKS) {
      long forTasks = mostTasks * cpusPerTask;
      cpus = (int) Math.min(cpus, rules.followCores() ? Math.max(forTasks, least) : forTasks);
    }
    // FitRule.ONLY_WHOLE_TASKS_FIT: tasks beyond the remaining cores would get none. A node that
    // holds all tasks keeps its count, because slurmctld's best fit compares that.
    int onCores = cores.cardinality() * usedOfCore;
    if (oneTaskPerCore && onCores < request.minCpus() && rules.format().atLeast(Format.V5)) {
      cpus = Math.min(cpus, onCores);
    }
    return cpus <= 0 ? null : new Bound(cores, cpus, (int) least, gres);
  }
}
