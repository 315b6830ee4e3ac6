package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.node.BoardChoice;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Chooses cores within a node: around the sockets unless a block distribution is asked for. */
final class CoreChoice {
  private static final long SOCKET_DISTRIBUTION = 0xf0;

  private final JobRequest request;
  private final NodeDefinition defined;
  private final BitSet free;
  private final int perCore;
  private final BitSet chosen = new BitSet();
  private final int size;
  private final int wantedCpus;
  private int missing;

  private CoreChoice(JobRequest request, NodeCapacity capacity, int cpus) {
    this.request = request;
    this.wantedCpus = cpus;
    this.defined = capacity.defined();
    this.size = capacity.free().cores().size();
    this.free = capacity.free().cores().toBitSet();
    this.perCore = NodeCapacity.usedOfCore(request, defined);
    this.missing = NodeCapacity.coresFor(request, defined, cpus) * perCore;
  }

  /** The cores for {@code cpus} CPUs. */
  static BitString choose(JobRequest request, NodeCapacity capacity, int cpus, int parameters) {
    CoreChoice choice = new CoreChoice(request, capacity, cpus);
    if (isBlock(request, parameters)) {
      choice.block();
    } else {
      choice.cyclic();
    }
    if (SelectTypeParameter.CR_SOCKET.isIn(parameters)) {
      choice.completeSockets();
    }
    return BitString.of(choice.size, choice.chosen);
  }

  private static boolean isBlock(JobRequest request, int parameters) {
    if (!SelectTypeParameter.allocatesCores(parameters)) {
      return true;
    }
    long sockets = request.taskDistribution() & SOCKET_DISTRIBUTION;
    boolean plane = (request.taskDistribution() & 0xf) == TaskDistribution.PLANE;
    boolean byDefault =
        sockets == 0 && SelectTypeParameter.CR_CORE_DEFAULT_DIST_BLOCK.isIn(parameters);
    return sockets == TaskDistribution.SOCKET_BLOCK || plane || byDefault;
  }

  private int first(int socket) {
    return socket * defined.coresPerSocket();
  }

  private int freeOf(int socket) {
    return free.get(first(socket), first(socket + 1)).cardinality();
  }

  /** Takes the next free core of a socket; false if it has none. */
  private boolean takeFrom(int socket) {
    int core = free.nextSetBit(first(socket));
    if (core < 0 || core >= first(socket + 1)) {
      return false;
    }
    free.clear(core);
    chosen.set(core);
    missing -= perCore;
    return true;
  }

  private void cyclic() {
    int cpusPerTask = NodeCapacity.cpusPerTask(request);
    boolean limited = request.tasksPerSocket() != NoVal.INFINITE16 && request.tasksPerSocket() != 0;
    if (limited) {
      leaveOnly(request.tasksPerSocket() * cpusPerTask);
    } else if (cpusPerTask > 1) {
      packTasks(cpusPerTask);
    }
    boolean progress = true;
    while (missing > 0 && progress) {
      progress = false;
      for (int socket = 0; socket < defined.sockets() && missing > 0; socket++) {
        progress |= takeFrom(socket);
      }
    }
  }

  /** No more than so many CPUs of each socket. */
  private void leaveOnly(int cpus) {
    int cores = (cpus + perCore - 1) / perCore;
    for (int socket = 0; socket < defined.sockets(); socket++) {
      // devices may have left the job one socket, which must then hold all of its CPUs
      int spare = free.cardinality() - missing / perCore;
      int over = Math.min(freeOf(socket) - cores, spare);
      for (int core = first(socket + 1) - 1; over > 0 && core >= first(socket); core--) {
        if (free.get(core)) {
          free.clear(core);
          over--;
        }
      }
    }
    // the first sockets stay untouched as long as the others suffice
    IntUnaryOperator offered = socket -> Math.min(freeOf(socket) * perCore, cpus);
    int total = IntStream.range(0, defined.sockets()).map(offered).sum();
    for (int socket = 0; socket < defined.sockets(); socket++) {
      int coresLeft = free.cardinality() - freeOf(socket);
      if (total - offered.applyAsInt(socket) >= wantedCpus && coresLeft * perCore >= missing) {
        total -= offered.applyAsInt(socket);
        free.clear(first(socket), first(socket + 1));
      }
    }
  }

  /** All CPUs of a task on one socket, as far as that goes. */
  private void packTasks(int cpusPerTask) {
    for (int socket = 0; socket < defined.sockets() && missing > 0; socket++) {
      int cpus = freeOf(socket) * perCore;
      cpus -= cpus % cpusPerTask;
      // a task that has its cores to itself may leave threads of the last one unused
      int cores = NodeCapacity.coresFor(request, defined, cpus);
      while (cores > 0 && missing > 0 && takeFrom(socket)) {
        cores--;
      }
    }
  }

  /** The smallest socket that suffices, or the largest ones until they do. */
  private void block() {
    int cores = missing / perCore;
    int[] sockets = BoardChoice.sockets(defined, this::freeOf, cores);
    while (missing > 0) {
      int best = -1;
      for (int socket : sockets) {
        if (freeOf(socket) > 0 && (best < 0 || isBetter(socket, best, cores))) {
          best = socket;
        }
      }
      if (best < 0) {
        return;
      }
      while (missing > 0 && takeFrom(best)) {
        // One socket is emptied before the next is begun.
      }
    }
  }

  /** As in slurmctld, a socket suffices only if it has all the cores, and not just the rest. */
  private boolean isBetter(int socket, int best, int cores) {
    boolean suffices = freeOf(socket) >= cores;
    boolean bestSuffices = freeOf(best) >= cores;
    if (suffices != bestSuffices) {
      return suffices;
    }
    return suffices ? freeOf(socket) < freeOf(best) : freeOf(socket) > freeOf(best);
  }

  private void completeSockets() {
    for (int socket = 0; socket < defined.sockets(); socket++) {
      if (!chosen.get(first(socket), first(socket + 1)).isEmpty()) {
        chosen.set(first(socket), first(socket + 1));
      }
    }
  }
}
