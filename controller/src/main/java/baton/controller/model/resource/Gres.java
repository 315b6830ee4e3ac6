package baton.controller.model.resource;

import baton.protocol.type.BitString;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * Generic resources of one node: what it offers, what is left, or what somebody holds. Immutable.
 *
 * @param amounts by kind, in the node's order
 */
public record Gres(Map<GresKind, GresAmount> amounts) {
  public static final Gres NONE = new Gres(Map.of());

  public Gres {
    amounts = Collections.unmodifiableMap(new LinkedHashMap<>(amounts));
  }

  public boolean isNone() {
    return amounts.isEmpty();
  }

  /** False if its holder takes nothing from others, as with no_consume. */
  public boolean isConsumed() {
    for (GresAmount amount : amounts.values()) {
      if (amount.consumed() > 0) {
        return true;
      }
    }
    return false;
  }

  public GresAmount of(GresKind kind) {
    return amounts.getOrDefault(kind, GresAmount.NONE);
  }

  /** The sum over some kinds. Long.MAX_VALUE if one of them is not consumed. */
  public long count(Predicate<GresKind> kinds) {
    long sum = 0;
    for (Map.Entry<GresKind, GresAmount> one : amounts.entrySet()) {
      if (kinds.test(one.getKey())) {
        if (one.getValue().isUncounted()) {
          return Long.MAX_VALUE;
        }
        sum += one.getValue().count();
      }
    }
    return sum;
  }

  /** The devices of one resource, of all its types. */
  public BitString devices(String name) {
    BitString devices = BitString.EMPTY;
    for (Map.Entry<GresKind, GresAmount> one : amounts.entrySet()) {
      devices = one.getKey().name().equals(name) ? devices.or(one.getValue().devices()) : devices;
    }
    return devices;
  }

  public Gres plus(Gres other) {
    return isNone() ? other : merged(other, GresAmount::plus);
  }

  public Gres minus(Gres other) {
    return merged(other, GresAmount::minus);
  }

  private Gres merged(Gres other, BinaryOperator<GresAmount> both) {
    if (other.isNone()) {
      return this;
    }
    Map<GresKind, GresAmount> merged = new LinkedHashMap<>(amounts);
    other.amounts.forEach((kind, amount) -> merged.put(kind, both.apply(of(kind), amount)));
    return new Gres(merged);
  }

  /** Of the kinds that the other has, what it has not; nothing of the rest. */
  public Gres besides(Gres other) {
    Set<String> names = new HashSet<>();
    other.amounts.keySet().forEach(kind -> names.add(kind.name()));
    Map<GresKind, GresAmount> rest = new LinkedHashMap<>();
    amounts.forEach((kind, amount) -> {
      GresAmount left = amount.minus(other.of(kind));
      if (names.contains(kind.name()) && left.count() != 0) {
        rest.put(kind, left);
      }
    });
    return new Gres(rest);
  }

  /**
   * What of this nobody holds or can have: the GPUs of which shares are held, and the shares of
   * GPUs that are held in another way.
   */
  public Gres barredBy(Gres held) {
    Map<GresKind, GresAmount> barred = new LinkedHashMap<>();
    amounts.forEach((kind, amount) -> {
      BitString used = BitString.EMPTY;
      for (GresKind other : held.amounts.keySet()) {
        if (other.devicesOf().equals(kind.devicesOf()) && !other.name().equals(kind.name())) {
          used = used.or(held.of(other).devices());
        }
      }
      if (amount.devices().intersects(used)) {
        barred.put(kind, amount.on(used));
      }
    });
    return new Gres(barred);
  }

  /**
   * The part of these holdings that must fit in a node beside a new job: devices, unless the node
   * offers none of their sort, and what the job wants too. A node may have less of the rest than
   * its jobs hold.
   */
  public Gres competingWith(Gres wanted, Gres offered) {
    if (isNone()) {
      return this;
    }
    Map<GresKind, GresAmount> competing = new LinkedHashMap<>();
    amounts.forEach((kind, amount) -> {
      boolean byDevice =
          !amount.devices().isEmpty()
              && offered.amounts.keySet().stream().anyMatch(one -> one.hasDevicesOf(kind.name()));
      if (byDevice || wanted.of(kind).count() != 0) {
        competing.put(kind, amount);
      }
    });
    return new Gres(competing);
  }

  public boolean fitsIn(Gres other) {
    return amounts.entrySet().stream()
        .allMatch(one -> one.getValue().fitsIn(other.of(one.getKey())));
  }

  /** True if something that only one can have is in both. */
  public boolean overlaps(Gres other) {
    for (Map.Entry<GresKind, GresAmount> one : amounts.entrySet()) {
      for (Map.Entry<GresKind, GresAmount> its : other.amounts.entrySet()) {
        if (one.getKey().devicesOf().equals(its.getKey().devicesOf())
            && one.getValue().overlaps(its.getValue())) {
          return true;
        }
      }
    }
    return false;
  }
}
