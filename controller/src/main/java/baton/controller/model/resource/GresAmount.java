package baton.controller.model.resource;

import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.BitSet;

/**
 * How much there is of one kind of generic resource on a node, or how much of it somebody holds.
 *
 * @param count how much; {@link #UNCOUNTED} where any number of jobs may use it at once
 * @param devices which devices, by their number on the node; empty where it is counted alone
 * @param perDevice how much of each, where several may hold parts of one device; else empty
 */
public record GresAmount(long count, BitString devices, Longs perDevice) {
  /** Slurm's NO_CONSUME_VAL64. */
  public static final long UNCOUNTED = -3;

  public static final GresAmount NONE = counted(0);

  public static GresAmount counted(long count) {
    return new GresAmount(count, BitString.EMPTY, Longs.EMPTY);
  }

  /** Whole devices. */
  public static GresAmount of(BitString devices) {
    return new GresAmount(devices.cardinality(), devices, Longs.EMPTY);
  }

  /** Parts of devices. */
  public static GresAmount ofParts(long[] perDevice) {
    BitSet touched = new BitSet();
    long count = 0;
    for (int i = 0; i < perDevice.length; i++) {
      touched.set(i, perDevice[i] > 0);
      count += perDevice[i];
    }
    return new GresAmount(
        count, BitString.of(perDevice.length, touched), Longs.owning(perDevice.clone()));
  }

  public boolean isUncounted() {
    return count == UNCOUNTED;
  }

  /** What is there at all: nobody has less of what is not counted. */
  long consumed() {
    return isUncounted() ? 0 : count;
  }

  public GresAmount plus(GresAmount other) {
    if (isUncounted() || other.isUncounted()) {
      return isUncounted() ? this : other;
    }
    return perDevice.isEmpty() && other.perDevice.isEmpty()
        ? new GresAmount(
            count + other.count - common(other), devices.or(other.devices), Longs.EMPTY)
        : ofParts(parts(other, 1));
  }

  GresAmount minus(GresAmount other) {
    if (isUncounted()) {
      return this;
    }
    // Jobs may hold more than a node has left, and a negative count could read as UNCOUNTED.
    return perDevice.isEmpty()
        ? new GresAmount(
            Math.max(0, count - taken(other)), devices.andNot(other.devices), Longs.EMPTY)
        : ofParts(parts(other, -1));
  }

  /** A device that was taken already is not taken again. */
  private long taken(GresAmount other) {
    boolean byDevice = !devices.isEmpty() && !other.devices.isEmpty();
    return byDevice ? common(other) : other.consumed();
  }

  private int common(GresAmount other) {
    return devices.cardinality() - devices.andNot(other.devices).cardinality();
  }

  private long[] parts(GresAmount other, int sign) {
    long[] sum = new long[Math.max(perDevice.size(), other.perDevice.size())];
    for (int i = 0; i < sum.length; i++) {
      long own = i < perDevice.size() ? perDevice.get(i) : 0;
      sum[i] = own + (i < other.perDevice.size() ? sign * other.perDevice.get(i) : 0);
    }
    return sum;
  }

  boolean fitsIn(GresAmount other) {
    if (isUncounted() || other.isUncounted() || count == 0) {
      return true;
    }
    if (perDevice.isEmpty()) {
      return count <= other.count && devices.isWithin(other.devices);
    }
    for (int i = 0; i < perDevice.size(); i++) {
      long theirs = i < other.perDevice.size() ? other.perDevice.get(i) : 0;
      if (perDevice.get(i) > theirs) {
        return false;
      }
    }
    return true;
  }

  /** The part of it that is on these devices. */
  GresAmount on(BitString some) {
    BitString common = devices.and(some);
    if (perDevice.isEmpty()) {
      return of(common);
    }
    long[] parts = new long[perDevice.size()];
    common.indices().forEach(i -> parts[i] = perDevice.get(i));
    return ofParts(parts);
  }

  /** True if a device is in both, and at least one has it whole. */
  boolean overlaps(GresAmount other) {
    boolean parts = !perDevice.isEmpty() && !other.perDevice.isEmpty();
    return !parts && devices.intersects(other.devices);
  }
}
