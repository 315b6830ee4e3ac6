package baton.controller.machine;

import baton.controller.model.machine.Machine;

/** Matches controllers to machines. A site chooses its controllers' ids freely. Pure. */
public final class MemberHosts {
  private MemberHosts() {}

  /** Whether the controller with that id and host:port runs on the machine. */
  public static boolean runsOn(String id, String address, Machine machine) {
    String host = hostOf(address);
    return id.equals(machine.name().value())
        || host.equals(machine.endpoint())
        || names(host, machine);
  }

  static String hostOf(String address) {
    return address.replaceAll("^\\[|]?:[0-9]+$", "");
  }

  /** Whether a host name, with or without its domain, is the machine's. */
  public static boolean names(String host, Machine machine) {
    return host.split("\\.", 2)[0].equalsIgnoreCase(machine.name().value());
  }
}
