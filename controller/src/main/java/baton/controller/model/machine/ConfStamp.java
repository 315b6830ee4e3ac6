package baton.controller.model.machine;

import baton.protocol.type.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * A digest of the settings and machines that a slurm.conf was generated from. The agent writes it
 * into the file, so the controllers can tell an outdated file without generating one themselves.
 *
 * <p>Agents of different versions must compute the same stamp. A new input may change it only when
 * that input is set.
 */
public final class ConfStamp {
  /** How every generated file begins, with or without a stamp. */
  public static final String GENERATED = "# Written by Baton's agent";

  private static final String PREFIX = "# generated from: ";

  /** Stands for a file that the site wrote. It matches no state. */
  private static final String SITE = "site";

  private ConfStamp() {}

  /** The stamp for the machines that have joined, in any order. */
  public static String of(MachineSettings settings, Collection<Machine> members) {
    StringBuilder inputs = new StringBuilder();
    append(inputs, settings.clusterName(), settings.mesh(), settings.slurmConf());
    inputs.append(settings.allocatesMemory());
    settings.siteFiles().forEach(file -> append(inputs, file.name(), file.packed()));
    for (Machine machine : members.stream().sorted(Comparator.comparing(Machine::name)).toList()) {
      String address = settings.mesh() == null ? machine.endpoint() : Long.toString(machine.host());
      if (machine.roles().has(MachineRole.CONTROLLER)) {
        append(inputs, "controller", machine.name().value(), address);
      }
      if (machine.roles().has(MachineRole.NODE)) {
        append(inputs, "node", machine.name().value(), address, machine.facts(), machine.gres());
      }
    }
    return HexFormat.of().formatHex(Sha256.of(inputs.toString().getBytes(StandardCharsets.UTF_8)));
  }

  private static void append(StringBuilder inputs, String... values) {
    for (String value : values) {
      inputs.append(value == null ? "" : value).append('\0');
    }
  }

  /** The line that ends a generated slurm.conf. */
  public static String line(MachineSettings settings, Collection<Machine> members) {
    return PREFIX + of(settings, members) + "\n";
  }

  /** The stamp of a slurm.conf; null if an agent of an earlier version wrote it. */
  public static String in(String conf) {
    if (!conf.startsWith(GENERATED)) {
      return SITE;
    }
    // The last one counts: the site's own lines may be copied from a generated file.
    return conf.lines()
        .filter(line -> line.startsWith(PREFIX))
        .reduce((earlier, later) -> later)
        .map(line -> line.substring(PREFIX.length()).strip())
        .orElse(null);
  }
}
