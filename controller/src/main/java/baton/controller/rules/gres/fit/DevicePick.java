package baton.controller.rules.gres.fit;

import baton.controller.model.GresGroup;
import baton.controller.model.GresTypeCount;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresNeed;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The devices of one node that a job gets for one thing that it asks for. Up to 23.11 each socket
 * where the job has cores gives one first, and well linked devices are preferred; later each gives
 * by the cores that the job has there.
 */
final class DevicePick {
  private final NodeStock node;
  private final SocketGres gres;
  private final NodeGres stock;
  private final long[] cores;
  private final GresRules rules;
  private final BitSet free;
  private final BitSet picked = new BitSet();
  private final long[] parts;
  private final Links links;
  private long counted;

  /**
   * @param cores how many the job has on each socket
   */
  DevicePick(NodeStock node, SocketGres gres, long[] cores, GresRules rules) {
    this.node = node;
    this.gres = gres;
    this.stock = gres.stock;
    this.cores = cores;
    this.rules = rules;
    this.free = node.freeDevices(stock);
    this.parts = new long[Math.toIntExact(stock.deviceCount())];
    this.links = new Links(stock.links(), parts.length, free, rules.followCores());
  }

  GresNeed need() {
    return gres.need;
  }

  /** Whether certain devices are chosen; else a number will do. */
  boolean hasDevices() {
    return !stock.groups().isEmpty();
  }

  /** How much was taken. */
  long count() {
    return hasDevices() && !GresKind.isShare(stock.name()) ? picked.cardinality() : counted;
  }

  private long take(long count, BitSet among) {
    return take(count, among, 0);
  }

  /** Takes free devices in order, or the best linked ones; tells how many there were. */
  private long take(long count, BitSet among, long leastLinks) {
    long taken = 0;
    while (taken < count) {
      int device = links.next(among, free, picked, leastLinks);
      if (device < 0) {
        break;
      }
      picked.set(device);
      links.picked(device);
      taken++;
    }
    return taken;
  }

  void perNode(long wanted) {
    if (!hasDevices()) {
      counted = wanted;
    } else if (rules.followCores()) {
      byCores(wanted);
    } else {
      take(1, gres.devicesAnywhere);
      for (int s = 0; s < cores.length && count() < wanted; s++) {
        if (cores[s] > 0) {
          take(1, gres.devicesBySocket[s]);
        }
      }
      byLinks(wanted, true);
      byLinks(wanted, false);
    }
  }

  /** Up to 23.11: more on sockets with cores, or without; the best linked ones first. */
  private void byLinks(long wanted, boolean withCores) {
    for (long least = links.steps(); least >= 0 && count() < wanted; least--) {
      if (withCores) {
        take(wanted - count(), gres.devicesAnywhere, least);
      }
      for (int s = 0; s < cores.length && count() < wanted; s++) {
        if (cores[s] > 0 == withCores) {
          take(wanted - count(), gres.devicesBySocket[s], least);
        }
      }
    }
  }

  /** From 24.05 on. */
  private void byCores(long wanted) {
    long all = 0;
    for (long here : cores) {
      all += here;
    }
    float perCore = (float) wanted / (float) all;
    for (int s = 0; s < cores.length && count() < wanted; s++) {
      if (cores[s] > 0) {
        take(Math.min(wanted - count(), (int) (cores[s] * perCore)), gres.devicesBySocket[s]);
      }
    }
    take(wanted - count(), gres.devicesAnywhere);
    fromSockets(wanted, true);
    if (!rules.bound()) {
      fromSockets(wanted, false);
    }
  }

  private void fromSockets(long wanted, boolean withCores) {
    for (int s = 0; s < cores.length && count() < wanted; s++) {
      if (cores[s] > 0 == withCores) {
        take(wanted - count(), gres.devicesBySocket[s]);
      }
    }
  }

  void perSocket(long wanted) {
    long used = 0;
    for (int s = 0; s < cores.length; s++) {
      if (cores[s] == 0) {
        continue;
      }
      used++;
      if (hasDevices()) {
        long before = count();
        take(wanted, gres.devicesBySocket[s]);
        take(wanted - (count() - before), gres.devicesAnywhere);
      }
    }
    counted = wanted * used;
    if (hasDevices() && rules.followCores()) {
      fromSockets(counted, true);
    }
  }

  void perTask(long each, long[] tasks) {
    long all = 0;
    for (long here : tasks) {
      all += here;
    }
    long wanted = all * each;
    counted = wanted;
    if (!hasDevices()) {
      return;
    }
    long goal = 0;
    for (int s = 0; s < tasks.length; s++) {
      if (tasks[s] > 0) {
        goal += tasks[s] * each;
        long here = rules.followCores() ? tasks[s] * each : goal - count();
        take(Math.min(here, wanted - count()), gres.devicesBySocket[s]);
      }
    }
    take(wanted - count(), gres.devicesAnywhere);
    for (int s = 0; s < tasks.length && !(rules.bound() && rules.followCores()); s++) {
      take(wanted - count(), gres.devicesBySocket[s]);
    }
  }

  /** As much of what the job gets as a whole. */
  void perJob(long most) {
    if (!hasDevices()) {
      counted = Math.min(most, gres.total);
      return;
    }
    long wanted = Math.max(1, most);
    if (rules.followCores()) {
      byCores(wanted);
      return;
    }
    take(wanted, gres.devicesAnywhere);
    fromSockets(wanted, true);
    if (count() == 0) {
      fromSockets(1, false);
    }
  }

  /** More, wherever it is; tells how much. */
  long more(long wanted) {
    long before = count();
    if (hasDevices()) {
      take(wanted, gres.devicesAnywhere);
      for (BitSet devices : gres.devicesBySocket) {
        take(before + wanted - count(), devices);
      }
    } else {
      counted += Math.min(wanted, Math.max(0, node.freeOf(stock, need().kind().type()) - counted));
    }
    return count() - before;
  }

  /** Parts of one device, or of several where that is allowed. */
  void shares(long wanted) {
    if (rules.sharesByTask(need())) {
      share(wanted, false);
    } else if (!share(wanted, true) && rules.severalShared()) {
      share(wanted, false);
    }
  }

  private boolean share(long wanted, boolean ofOne) {
    List<GresGroup> groups = new ArrayList<>(stock.groups());
    if (rules.leastLoaded()) {
      groups.sort(Comparator.comparingDouble(this::load));
    }
    for (int round = 0; round < 3 && counted < wanted; round++) {
      for (GresGroup group : groups) {
        boolean typed = need().kind().type() != null;
        int device = group.devices().toBitSet().nextSetBit(0);
        if (device < 0
            || (typed && !need().kind().type().equals(group.type()))
            || round != roundOf(device)) {
          continue;
        }
        long left = rules.usable(need(), node.freeParts(stock, device)) - parts[device];
        long missing = wanted - counted;
        if (left > 0 && missing > 0 && (!ofOne || left >= missing)) {
          parts[device] += Math.min(left, missing);
          counted += Math.min(left, missing);
        }
      }
    }
    return counted >= wanted;
  }

  /** What part of a shared device others have. */
  private double load(GresGroup group) {
    int device = group.devices().toBitSet().nextSetBit(0);
    return device < 0 ? 1 : 1 - (double) node.freeParts(stock, device) / group.count();
  }

  /** Devices near the job's cores come first, then those near none, then the others. */
  private int roundOf(int device) {
    if (gres.devicesAnywhere.get(device)) {
      return 1;
    }
    for (int s = 0; s < cores.length; s++) {
      if (cores[s] > 0 && gres.devicesBySocket[s].get(device)) {
        return 0;
      }
    }
    return 2;
  }

  /** What was taken, by the types that the node tells apart. */
  Gres gres() {
    Map<GresKind, GresAmount> amounts = new LinkedHashMap<>();
    String asked = need().kind().type();
    if (stock.types().isEmpty()) {
      amounts.put(new GresKind(stock.name(), null), amount(null, count()));
    }
    long left = count();
    for (GresTypeCount type : stock.types()) {
      if (asked == null || asked.equals(type.type())) {
        long here = Math.min(left, node.freeOf(stock, type.type()));
        GresAmount amount = amount(type.type(), here);
        amounts.put(new GresKind(stock.name(), type.type()), amount);
        left -= here;
      }
    }
    return new Gres(amounts);
  }

  private GresAmount amount(String type, long count) {
    if (stock.uncounted()) {
      return GresAmount.counted(GresAmount.UNCOUNTED);
    }
    if (stock.deviceCount() == 0) {
      return GresAmount.counted(count);
    }
    if (GresKind.isShare(stock.name())) {
      BitSet ofType = devicesOf(type);
      long[] own = new long[parts.length];
      Arrays.setAll(own, device -> type == null || ofType.get(device) ? parts[device] : 0);
      return GresAmount.ofParts(own);
    }
    BitSet own = new BitSet();
    own.or(picked);
    if (!hasDevices()) {
      // it makes no difference which are taken
      for (int i = free.nextSetBit(0);
          i >= 0 && own.cardinality() < count;
          i = free.nextSetBit(i + 1)) {
        own.set(i);
      }
    } else if (type != null) {
      own.and(devicesOf(type));
    }
    return GresAmount.of(BitString.of(parts.length, own));
  }

  private BitSet devicesOf(String type) {
    BitSet devices = new BitSet();
    for (GresGroup group : stock.groups()) {
      if (Objects.equals(group.type(), type)) {
        devices.or(group.devices().toBitSet());
      }
    }
    return devices;
  }
}
