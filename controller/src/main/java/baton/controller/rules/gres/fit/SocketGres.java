package baton.controller.rules.gres.fit;

import baton.controller.model.GresGroup;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresNeed;
import baton.protocol.type.BitString;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;

/**
 * What one node can give a job of one thing that it asks for, socket by socket. Lives while one
 * node is looked at.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_tres/gres_sched.c, 23.11-26.05
 * gres_sock_list.c.
 */
final class SocketGres {
  final GresNeed need;
  final NodeGres stock;

  /** How much is near each socket, and which devices. */
  final long[] bySocket;

  final BitSet[] devicesBySocket;

  /** The same of what is near no socket more than another. */
  long anywhere;

  final BitSet devicesAnywhere = new BitSet();

  /** All of it. */
  long total;

  /** The most that the job can have here; 0 for no limit. */
  long most;

  private SocketGres(GresNeed need, NodeGres stock, int sockets) {
    this.need = need;
    this.stock = stock;
    this.bySocket = new long[sockets];
    this.devicesBySocket = new BitSet[sockets];
    for (int i = 0; i < sockets; i++) {
      devicesBySocket[i] = new BitSet();
    }
  }

  /** The same, to be changed apart from this one. */
  SocketGres copy() {
    SocketGres copy = new SocketGres(need, stock, bySocket.length);
    for (int i = 0; i < bySocket.length; i++) {
      copy.bySocket[i] = bySocket[i];
      copy.devicesBySocket[i].or(devicesBySocket[i]);
    }
    copy.anywhere = anywhere;
    copy.devicesAnywhere.or(devicesAnywhere);
    copy.total = total;
    copy.most = most;
    return copy;
  }

  /**
   * Counts.
   *
   * @param cores free ones; those of sockets without enough are taken away if bound
   * @return null if the node has too little
   */
  static SocketGres of(
      NodeStock node, GresNeed need, NodeDefinition defined, BitSet cores, GresRules rules) {
    NodeGres stock = node.of(need.kind().name());
    if (stock == null || stock.count() == 0) {
      return null;
    }
    SocketGres found = new SocketGres(need, stock, defined.sockets());
    if (stock.groups().isEmpty()) {
      return found.countAlone(node) ? found : null;
    }
    BitSet free = node.freeDevices(stock);
    for (GresGroup group : stock.groups()) {
      if (need.kind().type() == null || Objects.equals(need.kind().type(), group.type())) {
        long here = rules.usable(need, node.freeOf(stock, group, free));
        found.add(group, here, defined, cores, rules.bound());
        if (GresKind.isShare(stock.name()) && !rules.severalShared()) {
          found.most = Math.max(found.most, here);
        }
      }
    }
    if (need.perSocket() > 0) {
      found.limitSockets(defined, cores, rules.bound());
    }
    return found.total > 0 && found.total >= Math.max(need.perNode(), need.perTask())
        ? found
        : null;
  }

  private boolean countAlone(NodeStock node) {
    String type = need.kind().type();
    boolean typed = stock.types().stream().anyMatch(one -> one.type().equals(type));
    if (type != null && !typed) {
      return false;
    }
    anywhere = node.freeOf(stock, type);
    total = anywhere;
    long least = Math.max(Math.max(need.perNode(), need.perSocket()), Math.max(need.perTask(), 1));
    if (stock.deviceCount() > 0) {
      devicesAnywhere.or(node.freeDevices(stock));
    }
    return total >= least;
  }

  private void add(
      GresGroup group, long here, NodeDefinition defined, BitSet cores, boolean bound) {
    if (here == 0) {
      return;
    }
    BitSet devices = group.devices().toBitSet();
    int each = defined.coresPerSocket();
    BitString near = group.cores();
    int sockets = 0;
    for (int s = 0; near != null && s < bySocket.length; s++) {
      sockets += near.cardinality(s * each, (s + 1) * each) > 0 ? 1 : 0;
    }
    if (near == null || sockets == bySocket.length) {
      anywhere += here;
      total += here;
      devicesAnywhere.or(devices);
      return;
    }
    for (int s = 0; s < bySocket.length; s++) {
      boolean open = !bound || cores.get(s * each, (s + 1) * each).cardinality() > 0;
      if (open && near.cardinality(s * each, (s + 1) * each) > 0) {
        bySocket[s] += here;
        total += here;
        devicesBySocket[s].or(devices);
        return;
      }
    }
  }

  private void limitSockets(NodeDefinition defined, BitSet cores, boolean bound) {
    int each = defined.coresPerSocket();
    for (int s = 0; s < bySocket.length; s++) {
      long kept = bySocket[s] < need.perSocket() ? 0 : need.perSocket();
      if (kept == 0 && bound) {
        cores.clear(s * each, (s + 1) * each);
      }
      total -= bySocket[s] - kept;
      bySocket[s] = kept;
    }
  }

  /** No more than this; 0 does not limit. */
  void limitTo(long count) {
    if (count > 0 && (most == 0 || most > count)) {
      most = count;
    }
  }

  /** How much is near sockets that have none of these cores. */
  long farFrom(BitSet cores, int coresPerSocket) {
    long far = 0;
    for (int s = 0; s < bySocket.length; s++) {
      boolean none = cores.get(s * coresPerSocket, (s + 1) * coresPerSocket).isEmpty();
      far += none ? bySocket[s] : 0;
    }
    return far;
  }

  /** A copy without what is far from these cores. Memory may have lowered the total already. */
  SocketGres beside(BitSet cores, int coresPerSocket) {
    SocketGres near = copy();
    near.dropFarFrom(cores, coresPerSocket);
    near.total = Math.min(total, anywhere + Arrays.stream(near.bySocket).sum());
    return near;
  }

  void dropFarFrom(BitSet cores, int coresPerSocket) {
    for (int s = 0; s < bySocket.length; s++) {
      if (cores.get(s * coresPerSocket, (s + 1) * coresPerSocket).isEmpty()) {
        total -= bySocket[s];
        bySocket[s] = 0;
      }
    }
  }

  /** CPUs that come with each: as asked, or as many as the tasks that use it need. */
  int cpusEach(int cpusPerTask) {
    return need.cpusEach() > 0 ? need.cpusEach() : need.tasksEach() * cpusPerTask;
  }

  boolean isGpu() {
    return GresKind.isGpu(stock.name());
  }
}
