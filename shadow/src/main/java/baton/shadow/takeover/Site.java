package baton.shadow.takeover;

import baton.controller.conf.ControllerHost;
import baton.controller.conf.SlurmConf;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * slurmctld's side of a migration.
 *
 * @param release the one that it is of
 * @param state its StateSaveLocation
 * @param stop a command of the shell that stops it, and returns when it is gone; empty if it runs
 *     on another host, and is asked to end
 * @param start one that starts it; empty if that is left to others
 * @param ownUnits whether these commands are those of this host's systemd, so that slurmctld must
 *     belong here
 */
public record Site(
    SlurmConf conf,
    Release release,
    Path state,
    Optional<String> stop,
    Optional<String> start,
    boolean ownUnits) {

  /** True if a StateSaveLocation is there, or was until a move that ended on the way. */
  public static boolean isPlace(Path state) {
    try {
      StateSwap.repair(state);
      return Files.isDirectory(state);
    } catch (IOException e) {
      return false;
    }
  }

  /** True if what stands there says that Baton's controllers run the cluster, or may. */
  public static boolean isElsewhere(Path state) {
    try {
      return new ClusterMark(state).reason().isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Whether slurmctld can be started with all that it is given ({@code -R}). Where it cannot, its
   * partitions are those of slurm.conf.
   */
  boolean canKeepAll() {
    String types = conf.values().text("GresTypes", release);
    boolean hasShards =
        types != null
            && Arrays.asList(types.toLowerCase(Locale.ROOT).split(",", -1)).contains("shard");
    return !hasShards || !Behaviour.FULL_RECOVERY_REFUSES_SHARDS.in(release);
  }

  /** True once Baton's controllers run the cluster whose state stands there. */
  public static boolean isTakenOver(Path state) {
    try {
      return new ClusterMark(state).reason().equals(Optional.of(ClusterMark.Reason.ELSEWHERE));
    } catch (IOException e) {
      return false;
    }
  }

  /** A new directory for slurmctld, to be put in the place of its StateSaveLocation. */
  StateSwap swap() throws IOException {
    return new StateSwap(state, conf.slurmUser().uid());
  }

  /** A new directory that is only filled, and then deleted. */
  StateSwap preview() throws IOException {
    return StateSwap.preview(state, conf.slurmUser().uid());
  }

  /**
   * Makes certain that slurmctld would not start on another directory. A command of the site's own
   * may start it where paths differ. Then slurm.conf's path must not exist here, and a takeover's
   * mark must show that slurmctld has used this directory.
   *
   * @param isTaken whether the controllers run the cluster; if not, the mark may be gone
   */
  void requireConfiguredState(boolean isTaken) throws IOException, MigrationRefused {
    Path named = Path.of(conf.values().text("StateSaveLocation", release));
    boolean exists = Files.exists(named);
    if (!named.isAbsolute() || (exists && Files.isSameFile(named, state))) {
      return;
    }
    boolean startsHere = ownUnits || start.filter(StartCommand::startsHere).isPresent();
    if (startsHere || exists || (isTaken && !isElsewhere(state))) {
      throw new MigrationRefused(
          "slurmctld would not start on %s: slurm.conf names %s as StateSaveLocation. %s"
              .formatted(
                  state,
                  named,
                  startsHere
                      ? "Leave out --state"
                      : "If slurmctld runs where paths differ, replace %s with a link to its directory. Otherwise leave out --state"
                          .formatted(named)));
    }
  }

  /**
   * Makes certain that slurmctld is not stopped or started on a host that is not its own.
   *
   * @param running where one answers; empty for the first SlurmctldHost, whose it is to run
   */
  void requireOwnHost(Optional<InetAddress> running) throws MigrationRefused {
    if (!ownUnits || conf.controllers().isEmpty()) {
      return;
    }
    ControllerHost first = conf.controllers().get(0);
    if (running.isPresent() ? !isHere(running.get()) : !isHere(first.address())) {
      throw new MigrationRefused(
          "slurmctld "
              + running.map(place -> "runs at " + place.getHostAddress()).orElse("belongs on ")
              + (running.isPresent() ? "" : first.name())
              + ", not on this host. Run this command there, or use --stop and --start to"
              + " give commands that stop and start it from here");
    }
  }

  private static boolean isHere(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (isHere(address)) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  static boolean isHere(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
