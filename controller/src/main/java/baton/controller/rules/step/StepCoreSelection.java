package baton.controller.rules.step;

import baton.controller.model.NodeDefinition;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.List;

/**
 * The cores of one node that a step gets, out of those that its job holds there: idle ones, socket
 * by socket or around the sockets, and with overcommit before 25.05 also cores of others.
 */
final class StepCoreSelection {
  private final NodeDefinition defined;
  private final List<BitString> among;
  private final BitString idle;
  private final long distribution;
  private final boolean overlap;
  private final BitSet taken = new BitSet();
  private final int firstCore;
  private long missing;
  private boolean useAll;

  /** Those of them that are looked at just now. */
  private BitString open;

  private StepCoreSelection(
      StepResources room, int n, List<BitString> among, StepRequest request, int firstCore) {
    this.defined = room.definition(n);
    this.among = among;
    this.open = among.get(0);
    this.idle = room.left(n).cores();
    this.distribution = request.taskDistribution();
    this.overlap = StepFlag.OVERLAP.isIn(request.flags());
    this.firstCore = firstCore;
  }

  /**
   * Cores, or why there are none.
   *
   * @param cores null when refused
   * @param refusal null when taken
   */
  record Taken(BitString cores, SlurmError refusal) {}

  /**
   * Takes cores for the tasks on one node.
   *
   * @param among cores of the job, the best ones first
   * @param atOnce the cores of one task
   * @param all whether cores of other steps will do, and fewer than {@code count}
   */
  static Taken of(
      StepResources room,
      int n,
      List<BitString> among,
      StepRequest request,
      StepCpuRules rules,
      long count,
      long atOnce,
      boolean all) {
    // overcommitting steps begin at different cores
    long first = (room.job().nextStepId() + 1) % Math.max(1, room.definition(n).coresPerSocket());
    StepCoreSelection taking = new StepCoreSelection(room, n, among, request, (int) first);
    taking.useAll = all;
    taking.missing = count;
    if (taking.take(false, atOnce) || taking.useAll) {
      return taking.done();
    }
    boolean hasNone = taking.taken.isEmpty();
    if (!StepFlag.OVERCOMMIT.isIn(request.flags()) || (hasNone && rules.needsIdleCore())) {
      return new Taken(null, SlurmError.ESLURM_NODES_BUSY);
    }
    // slurmctld 25.05 starts the step without any core, which leaves nothing to bind it to
    if (hasNone || !rules.keepsToIdleCores()) {
      taking.take(true, atOnce);
    }
    return taking.done();
  }

  private Taken done() {
    return new Taken(BitString.of(open.size(), taken), null);
  }

  /** True once enough were taken. */
  private boolean take(boolean over, long atOnce) {
    for (BitString cores : among) {
      open = cores;
      if (takeOpen(over, atOnce)) {
        return true;
      }
    }
    return false;
  }

  private boolean takeOpen(boolean over, long atOnce) {
    long sockets = TaskDistribution.overSockets(distribution);
    if (sockets == TaskDistribution.SOCKET_BLOCK) {
      return socketBySocket(over);
    }
    return sockets == TaskDistribution.SOCKET_FULL_CYCLIC
        ? coreByCore(over)
        : aroundSockets(over, atOnce);
  }

  private boolean socketBySocket(boolean over) {
    for (int socket = 0; socket < defined.sockets(); socket++) {
      for (int i = 0; i < defined.coresPerSocket(); i++) {
        if (pick(socket, i, over) && missing == 0) {
          return true;
        }
      }
    }
    return missing <= 0;
  }

  private boolean coreByCore(boolean over) {
    for (int i = 0; i < defined.coresPerSocket(); i++) {
      for (int socket = 0; socket < defined.sockets(); socket++) {
        if (pick(socket, i, over) && missing == 0) {
          return true;
        }
      }
    }
    return missing <= 0;
  }

  /** The cores of a task on one socket, those of the next task on the next. */
  private boolean aroundSockets(boolean over, long atOnce) {
    int[] next = new int[defined.sockets()];
    long ofTask = 0;
    boolean progress = missing > 0;
    while (progress) {
      progress = false;
      for (int socket = 0; socket < defined.sockets(); socket++) {
        boolean stay = true;
        while (stay && next[socket] < defined.coresPerSocket()) {
          if (!pick(socket, next[socket]++, over)) {
            continue;
          }
          progress = true;
          if (missing == 0) {
            return true;
          }
          ofTask++;
          if (ofTask == atOnce) {
            ofTask = 0;
            stay = false;
          }
        }
      }
    }
    return missing <= 0;
  }

  private boolean pick(int socket, int index, boolean over) {
    int inSocket = over ? (firstCore + index) % defined.coresPerSocket() : index;
    int core = socket * defined.coresPerSocket() + inSocket;
    if (core >= open.size() || !open.get(core) || taken.get(core)) {
      return false;
    }
    if (!over && !overlap && !useAll && !idle.get(core)) {
      return false;
    }
    taken.set(core);
    missing--;
    return true;
  }
}
