package baton.controller.model.machine;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** All that a machine is for, as the bits of {@link MachineRole}. */
public record MachineRoles(long value) {
  private static final long ALL = 31;

  public MachineRoles {
    if ((value & ~ALL) != 0) {
      throw new IllegalArgumentException("roles " + value);
    }
  }

  public static MachineRoles of(long value) {
    return new MachineRoles(value);
  }

  public static MachineRoles of(MachineRole... roles) {
    long bits = 0;
    for (MachineRole role : roles) {
      bits |= role.bit();
    }
    return new MachineRoles(bits);
  }

  /** Reads names with commas between; empty when one is no role. */
  public static Optional<MachineRoles> parse(String text) {
    long bits = 0;
    for (String word : text.split(",", -1)) {
      Optional<MachineRole> role =
          Arrays.stream(MachineRole.values())
              .filter(one -> one.text().equals(word.strip().toLowerCase(Locale.ROOT)))
              .findFirst();
      if (role.isEmpty()) {
        return Optional.empty();
      }
      bits |= role.get().bit();
    }
    return Optional.of(new MachineRoles(bits));
  }

  public MachineRoles with(MachineRole role) {
    return new MachineRoles(value | role.bit());
  }

  public boolean has(MachineRole role) {
    return (value & role.bit()) != 0;
  }

  @Override
  public String toString() {
    return Arrays.stream(MachineRole.values())
        .filter(this::has)
        .map(MachineRole::text)
        .collect(Collectors.joining(","));
  }
}
