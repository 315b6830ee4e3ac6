package baton.controller.model.resource;

import java.util.Set;

/**
 * A generic resource, and its type where a node tells types apart: {@code gpu}, {@code gpu:a100}.
 *
 * @param name such as gpu
 * @param type null for none
 */
public record GresKind(String name, String type) {
  private static final String GPU = "gpu";

  /** Parts of GPUs that several jobs may hold at once. */
  private static final Set<String> SHARES = Set.of("mps", "shard");

  private static final Set<String> GPUS_AND_SHARES = Set.of(GPU, "mps", "shard");

  public static boolean isShare(String name) {
    return SHARES.contains(name);
  }

  public static boolean isGpu(String name) {
    return name.equals(GPU);
  }

  /** True if one of the other will do where this was asked for. */
  public boolean includes(GresKind other) {
    return name.equals(other.name) && (type == null || type.equals(other.type));
  }

  /** The names of the resources that use the devices of this one, itself included. */
  public static Set<String> withSameDevices(String name) {
    return isShare(name) || isGpu(name) ? GPUS_AND_SHARES : Set.of(name);
  }

  /** True if this uses the same devices as the resource of that name. */
  public boolean hasDevicesOf(String other) {
    return withSameDevices(name).contains(other);
  }

  /** The resource whose devices these are: those of shares are the GPUs, by the same numbers. */
  String devicesOf() {
    return isShare(name) ? GPU : name;
  }

  @Override
  public String toString() {
    return type == null ? name : name + ":" + type;
  }
}
