package baton.controller.rules.gres.fit;

import baton.controller.model.GresGroup;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * What a node has of generic resources, and what of it is free. A GPU is given out whole or in
 * parts, never both.
 *
 * @param gres all of it
 * @param free what nobody holds
 */
record NodeStock(List<NodeGres> gres, Gres free) {

  /** The resource of that name; null if the node has none. */
  NodeGres of(String name) {
    for (NodeGres one : gres) {
      if (one.name().equals(name)) {
        return one;
      }
    }
    return null;
  }

  /** Devices that can be given out whole, by number. */
  BitSet freeDevices(NodeGres one) {
    BitSet devices = free.devices(one.name()).toBitSet();
    if (GresKind.isGpu(one.name())) {
      gres.stream()
          .filter(other -> GresKind.isShare(other.name()))
          .forEach(other -> devices.andNot(devicesWithParts(other)));
    }
    return devices;
  }

  private BitSet devicesWithParts(NodeGres share) {
    BitSet used = new BitSet();
    for (GresGroup group : share.groups()) {
      group
          .devices()
          .indices()
          .filter(device -> left(share, device) < group.count())
          .forEach(used::set);
    }
    return used;
  }

  /** How much is left of one device, whoever uses it. */
  private long left(NodeGres share, int device) {
    long left = 0;
    for (Map.Entry<GresKind, GresAmount> amount : free.amounts().entrySet()) {
      boolean has =
          amount.getKey().name().equals(share.name())
              && device < amount.getValue().perDevice().size();
      left += has ? amount.getValue().perDevice().get(device) : 0;
    }
    return left;
  }

  /** How much of one device can be given out. */
  long freeParts(NodeGres share, int device) {
    NodeGres gpus = of("gpu");
    boolean whole = gpus != null && gpus.deviceCount() > device && !isFreeWhole(gpus, device);
    return whole ? 0 : left(share, device);
  }

  private boolean isFreeWhole(NodeGres gpus, int device) {
    BitString whole = free.devices(gpus.name());
    return device < whole.size() && whole.get(device);
  }

  /** How much there is of a group to be given out. */
  long freeOf(NodeGres one, GresGroup group, BitSet freeDevices) {
    if (one.uncounted()) {
      return group.count();
    }
    if (GresKind.isShare(one.name())) {
      return group.devices().indices().mapToLong(device -> freeParts(one, device)).sum();
    }
    BitSet own = group.devices().toBitSet();
    own.and(freeDevices);
    return own.cardinality();
  }

  /** The same of a type that is counted alone; of all types for null. */
  long freeOf(NodeGres one, String type) {
    if (one.uncounted()) {
      return one.count();
    }
    return free.amounts().entrySet().stream()
        .filter(amount -> amount.getKey().name().equals(one.name()))
        .filter(amount -> type == null || type.equals(amount.getKey().type()))
        .mapToLong(amount -> amount.getValue().count())
        .sum();
  }
}
