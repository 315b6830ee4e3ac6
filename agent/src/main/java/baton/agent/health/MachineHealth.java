package baton.agent.health;

import baton.agent.reconcile.Checks;
import baton.controller.model.machine.MachineCheck;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Checks what no cluster daemon reports: disk space and the clock. */
public final class MachineHealth {
  private static final List<Path> ALWAYS =
      List.of(Path.of("/var"), Path.of("/tmp"), Path.of("/run"));
  private static final List<Path> IF_SEPARATE =
      List.of(
          Path.of("/etc"),
          Path.of("/var/log"),
          Path.of("/var/lib/slurm/slurmd"),
          Path.of("/var/lib/rancher"),
          Path.of("/var/lib/baton"));
  private static final int FULL_PERCENT = 95;
  private static final int NEARLY_FULL_PERCENT = 85;

  /** munge refuses credentials that are five minutes old or come from the future. */
  private static final long CLOCK_FAILS_MILLIS = 120_000;

  private static final long CLOCK_WARNS_MILLIS = 2_000;

  private MachineHealth() {}

  /**
   * Looks at both.
   *
   * @param clockAheadMillis how far this machine's clock is ahead of the leader's
   */
  public static List<MachineCheck> look(long clockAheadMillis) throws IOException {
    return List.of(disks(places()), clock(clockAheadMillis));
  }

  private static List<Path> places() throws IOException {
    List<Path> places = new ArrayList<>(ALWAYS);
    for (Path place : IF_SEPARATE) {
      if (Files.isDirectory(place) && !sharesDisk(place, places)) {
        places.add(place);
      }
    }
    return places;
  }

  private static boolean sharesDisk(Path place, List<Path> others) throws IOException {
    for (Path other : others) {
      if (Files.getAttribute(other, "unix:dev").equals(Files.getAttribute(place, "unix:dev"))) {
        return true;
      }
    }
    return false;
  }

  static MachineCheck disks(List<Path> places) throws IOException {
    long worst = 0;
    List<String> said = new ArrayList<>();
    for (Path place : places) {
      FileStore store = Files.getFileStore(place);
      long percent =
          store.getTotalSpace() == 0
              ? 0
              : 100 - store.getUsableSpace() * 100 / store.getTotalSpace();
      worst = Math.max(worst, percent);
      said.add(place + " " + percent + " % full");
    }
    String detail = String.join(", ", said);
    String advice = "free up space: a full disk makes jobs fail and daemons stop";
    if (worst >= FULL_PERCENT) {
      return Checks.failed("disk", detail, advice);
    }
    return worst >= NEARLY_FULL_PERCENT
        ? Checks.warning("disk", detail, advice)
        : Checks.good("disk", detail);
  }

  static MachineCheck clock(long aheadMillis) {
    long off = Math.abs(aheadMillis);
    String detail = off + " ms " + (aheadMillis < 0 ? "behind" : "ahead of") + " the leader's";
    String advice = "synchronize the clock with chrony or systemd-timesyncd: munge requires it";
    if (off >= CLOCK_FAILS_MILLIS) {
      return Checks.failed("clock", detail, advice);
    }
    return off >= CLOCK_WARNS_MILLIS
        ? Checks.warning("clock", detail, advice)
        : Checks.good("clock", detail);
  }

  /**
   * The least that the clocks differ by: the leader has read its own between question and answer.
   */
  public static long clockAheadMillis(long asked, long leader, long answered) {
    return Math.max(0, asked - leader) + Math.min(0, answered - leader);
  }
}
