package baton.controller.model;

import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Where stored records of generic resources and {@link Gres} meet. */
final class StoredGres {
  private StoredGres() {}

  /** All that a node has. */
  static Gres offered(List<NodeGres> stored) {
    if (stored.isEmpty()) {
      return Gres.NONE;
    }
    Map<GresKind, GresAmount> amounts = new LinkedHashMap<>();
    for (NodeGres one : stored) {
      if (one.types().isEmpty()) {
        amounts.put(new GresKind(one.name(), null), amount(one, null, one.count()));
      }
      for (GresTypeCount type : one.types()) {
        amounts.put(new GresKind(one.name(), type.type()), amount(one, type.type(), type.count()));
      }
    }
    return new Gres(amounts);
  }

  private static GresAmount amount(NodeGres one, String type, long count) {
    if (one.uncounted()) {
      return GresAmount.counted(GresAmount.UNCOUNTED);
    }
    if (one.deviceCount() == 0) {
      return GresAmount.counted(count);
    }
    int devices = Math.toIntExact(one.deviceCount());
    if (GresKind.isShare(one.name())) {
      return GresAmount.ofParts(parts(one, type, devices));
    }
    if (type == null) {
      return GresAmount.of(BitString.full(devices));
    }
    BitString own = BitString.of(devices, new BitSet());
    for (GresGroup group : one.groups()) {
      own = Objects.equals(group.type(), type) ? own.or(group.devices()) : own;
    }
    return GresAmount.of(own);
  }

  private static long[] parts(NodeGres one, String type, int devices) {
    long[] parts = new long[devices];
    for (GresGroup group : one.groups()) {
      if (type == null || type.equals(group.type())) {
        group.devices().indices().forEach(device -> parts[device] = group.count());
      }
    }
    return parts;
  }

  static Gres held(List<HeldGres> stored) {
    if (stored.isEmpty()) {
      return Gres.NONE;
    }
    Map<GresKind, GresAmount> amounts = new LinkedHashMap<>();
    for (HeldGres one : stored) {
      amounts.put(
          new GresKind(one.name(), one.type()),
          new GresAmount(
              one.count(),
              one.devices() == null ? BitString.EMPTY : one.devices(),
              one.perDevice()));
    }
    return new Gres(amounts);
  }

  static List<HeldGres> of(Gres held) {
    List<HeldGres> stored = new ArrayList<>();
    held.amounts()
        .forEach((kind, amount) ->
            stored.add(
                HeldGres.builder()
                    .name(kind.name())
                    .type(kind.type())
                    .count(amount.count())
                    .devices(amount.devices().size() == 0 ? null : amount.devices())
                    .perDevice(amount.perDevice())
                    .build()));
    return stored;
  }
}
