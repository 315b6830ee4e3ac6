package baton.controller.machine;

import baton.controller.model.machine.Machine;
import baton.controller.replication.identity.PeerAddress;

/** Matches controllers to machines. A site chooses its controllers' ids freely. Pure. */
public final class MemberHosts {
  private MemberHosts() {}

  /** Whether the controller with that id and host:port runs on the machine. */
  public static boolean runsOn(String id, String address, Machine machine) {
    String host = PeerAddress.host(address);
    return id.equals(machine.name().value())
        || host.equals(machine.endpoint())
        || names(host, machine);
  }

  /** Whether a host name, with or without its domain, is the machine's. */
  public static boolean names(String host, Machine machine) {
    return shortName(host).equalsIgnoreCase(machine.name().value());
  }

  static String shortName(String host) {
    return host.split("\\.", 2)[0];
  }
}
