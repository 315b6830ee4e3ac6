package baton.shadow.preflight;

import baton.controller.conf.ControllerHost;
import baton.controller.conf.SlurmConf;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;

/** Checks that Baton could run on this host, and that this user can run all checks. */
public final class HostCheck implements Check {
  private static final String NAME = "host";

  private final SlurmConf conf;

  public HostCheck(SlurmConf conf) {
    this.conf = conf;
  }

  @Override
  public List<Finding> look() {
    return List.of(place(), user());
  }

  private Finding place() {
    for (ControllerHost host : conf.controllers()) {
      if (isHere(host.address())) {
        return Finding.go(NAME, "this host is SlurmctldHost " + host.name());
      }
    }
    return Finding.warn(
        NAME,
        "this host is not a SlurmctldHost",
        "Clients and nodes would look for Baton at " + conf.controllers().get(0).address() + ".",
        "Run Baton and this command on that host.");
  }

  private static boolean isHere(String address) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
    } catch (IOException noSuchHost) {
      return false;
    }
  }

  private Finding user() {
    long uid = new UnixSystem().getUid();
    String slurmUser = conf.slurmUser().name() + " (uid " + conf.slurmUser().uid() + ")";
    return uid == 0 || uid == conf.slurmUser().uid().value()
        ? Finding.go(NAME, "SlurmUser is " + slurmUser + ", and this runs as uid " + uid)
        : Finding.warn(
            NAME,
            "this runs as uid " + uid + ", SlurmUser is " + slurmUser,
            "Data that only SlurmUser can read was not checked.",
            "Run this as root or as SlurmUser.");
  }
}
