package baton.controller.startup;

import baton.controller.model.ClusterState;
import baton.controller.startup.SeenController.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Detects slurmctld or controllers of another group on this cluster. Both sides would start pending
 * jobs and end each other's jobs. A controller does not start serving while one answers at a
 * SlurmctldHost, and stops if it finds one later. Blocks.
 */
public final class ForeignControllers {
  private static final Duration SILENT_FOR = Duration.ofMinutes(1);
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  private final Supplier<List<SeenController>> seen;
  private final Supplier<ClusterState> state;
  private final boolean hasPeers;
  private final Duration patience;

  /**
   * @param seen who answers at the SlurmctldHosts now, this controller and its group among them
   * @param state what holds here
   * @param hasPeers whether this controller has a group
   */
  public ForeignControllers(
      Supplier<List<SeenController>> seen, Supplier<ClusterState> state, boolean hasPeers) {
    this(seen, state, hasPeers, SILENT_FOR);
  }

  /**
   * @param patience how long something that says nothing is asked again
   */
  public ForeignControllers(
      Supplier<List<SeenController>> seen,
      Supplier<ClusterState> state,
      boolean hasPeers,
      Duration patience) {
    this.seen = seen;
    this.state = state;
    this.hasPeers = hasPeers;
    this.patience = patience;
  }

  /**
   * Looks before the cluster is run from here. Who is slow to answer is waited for.
   *
   * @return why it must not be; empty if it may
   */
  Optional<String> beforeStart() throws InterruptedException {
    boolean begins = state.get().facts().bootTime() == null;
    // others of the group may be there before this one, and not be up to date yet
    boolean ownMayAnswer = hasPeers && !begins;
    long end = System.nanoTime() + patience.toNanos();
    while (true) {
      List<SeenController> all = seen.get();
      Optional<String> rival = inCharge(ownMayAnswer ? strangers(all) : all);
      if (rival.isEmpty() && begins) {
        // a cluster that runs already is safer with this controller than without it
        rival = at(all, Role.STANDS_BY, "A standby controller for this cluster is running at %s.");
      }
      Optional<String> silent = at(all, Role.SILENT, "An unidentified program is listening at %s.");
      if (rival.isPresent() || silent.isEmpty() || ownMayAnswer) {
        return rival;
      }
      if (System.nanoTime() - end > 0) {
        return silent;
      }
      Thread.sleep(LOOK_AGAIN.toMillis());
    }
  }

  /**
   * Looks while the cluster is run from here. Whoever can listen at a port could say that he runs
   * the cluster: that counts only with a proof. At a start, when an administrator is there, it
   * counts as it is.
   *
   * @return who else runs it; empty if nobody does
   */
  Optional<String> whileRunning() throws InterruptedException {
    if (inCharge(strangers(seen.get())).isEmpty()) {
      return Optional.empty();
    }
    // who was asked while this group was being started told of the time before
    Thread.sleep(LOOK_AGAIN.toMillis());
    return inCharge(
        strangers(seen.get()).stream().filter(one -> one.proof().getAsBoolean()).toList());
  }

  /** Without those that have this cluster's state: they know when it was started last. */
  private List<SeenController> strangers(List<SeenController> all) {
    Instant boot = state.get().facts().bootTime();
    return all.stream()
        .filter(one -> boot == null || one.bootSeconds() != boot.getEpochSecond())
        .toList();
  }

  private static Optional<String> inCharge(List<SeenController> all) {
    // Baton answers as slurmctld does, so the answer does not tell which it is
    return at(
        all, Role.IN_CHARGE, "slurmctld or another Baton runs this cluster, and answers at %s.");
  }

  private static Optional<String> at(List<SeenController> all, Role standing, String sentence) {
    return all.stream()
        .filter(one -> one.standing() == standing)
        .findFirst()
        .map(one -> sentence.formatted(one.place()));
  }
}
