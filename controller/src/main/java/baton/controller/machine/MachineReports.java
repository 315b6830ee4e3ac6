package baton.controller.machine;

import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Each machine's latest report to this leader. Reports stay in memory and are not replicated. A new
 * leader receives them all within one round.
 *
 * <p>Thread-safe.
 */
final class MachineReports {
  /** Who has not reported for so long is not waited for. */
  static final Duration SILENT = Duration.ofSeconds(60);

  private static final int FORMER_RUNS = 4;

  private final Map<MachineName, Heard> heard = new HashMap<>();

  /** When other hardware last came with a machine's identity. */
  private final Map<MachineName, Long> challengedAtNanos = new HashMap<>();

  /** The K3s server that was told to restart. Its last report may still say that it is ready. */
  private Optional<MachineName> k3sTurn = Optional.empty();

  private boolean isMungeExcused;
  private boolean isMeshExcused;
  private long ledSinceNanos;
  private long term = -1;

  /** A report, and when it came; {@code formerRuns} are those of agents that ran before. */
  record Heard(MachineReport report, long atNanos, Deque<String> formerRuns) {}

  /**
   * Why a report is not taken.
   *
   * @param mayPass whether it may be taken in a minute
   */
  record Doubt(boolean mayPass, String why) {}

  private static Optional<Doubt> doubt(String why) {
    return Optional.of(new Doubt(false, why));
  }

  /** Forgets what was said to this controller when it led before. */
  synchronized void leads(long now, long nowNanos) {
    if (now != term) {
      term = now;
      ledSinceNanos = nowNanos;
      heard.clear();
      k3sTurn = Optional.empty();
      challengedAtNanos.clear();
      isMungeExcused = false;
      isMeshExcused = false;
    }
  }

  synchronized Optional<Heard> of(MachineName name) {
    return Optional.ofNullable(heard.get(name));
  }

  synchronized boolean isHeard(MachineName name, long nowNanos) {
    Heard last = heard.get(name);
    return last != null && nowNanos - last.atNanos() < SILENT.toNanos();
  }

  /** Whether each machine that runs has had time to report to this leader. */
  synchronized boolean hasHeardAll(long nowNanos) {
    return nowNanos - ledSinceNanos > SILENT.toNanos();
  }

  /** Whether the key rotation of the mesh, or of munge, goes on without silent machines. */
  synchronized boolean areSilentExcused(boolean mesh) {
    return mesh ? isMeshExcused : isMungeExcused;
  }

  synchronized void excuseSilent(boolean mesh, boolean excused) {
    if (mesh) {
      isMeshExcused = excused;
    } else {
      isMungeExcused = excused;
    }
  }

  /**
   * Whether a K3s server has the turn to restart. If it is next, it takes the turn from a silent
   * holder or none.
   */
  synchronized boolean takeK3sTurn(MachineName server, boolean isNext, long nowNanos) {
    if (isNext && k3sTurn.filter(holder -> isHeard(holder, nowNanos)).isEmpty()) {
      k3sTurn = Optional.of(server);
    }
    return k3sTurn.equals(Optional.of(server));
  }

  synchronized void endK3sTurn(MachineName server) {
    k3sTurn = k3sTurn.filter(holder -> !holder.equals(server));
  }

  synchronized void forget(MachineName name) {
    heard.remove(name);
  }

  /**
   * Takes a report, unless it comes from a machine with a copy of another's disk.
   *
   * @return why it is refused
   */
  synchronized Optional<Doubt> take(Machine known, MachineReport report, long nowNanos) {
    Heard last = heard.get(known.name());
    boolean isOther = !report.facts().hardware().equals(known.hardware());
    Long challenged = isOther ? challengedAtNanos.put(known.name(), nowNanos) : null;
    // only a report after the other's shows that there are two: a reboot may take under a minute
    boolean isCopy =
        challenged != null
            && nowNanos - challenged < SILENT.toNanos()
            && last != null
            && last.atNanos() - challenged > 0;
    if (isOther && !isCopy && (isHeard(known.name(), nowNanos) || !hasHeardAll(nowNanos))) {
      return Optional.of(
          new Doubt(
              true,
              "this hardware differs from the record for "
                  + known.name()
                  + ": waiting up to a minute to see whether the original machine still runs"));
    }
    if (isCopy) {
      return doubt(
          "this machine has the identity of "
              + known.name()
              + ", which is another machine: its disk is a copy. Give it a unique host name, run"
              + " baton agent add NAME, then run baton agent join --anew here");
    }
    Deque<String> former = last == null ? new ArrayDeque<>() : last.formerRuns();
    if (former.contains(report.run())) {
      return doubt("two agents run as " + known.name() + ": on this machine, or on a copy of it");
    }
    if (last != null && !last.report().run().equals(report.run())) {
      former.addLast(last.report().run());
      if (former.size() > FORMER_RUNS) {
        former.removeFirst();
      }
    }
    heard.put(known.name(), new Heard(report, nowNanos, former));
    return Optional.empty();
  }
}
