package baton.shadow.takeover;

import baton.controller.conf.SlurmConf;
import baton.protocol.error.SlurmError;
import baton.shadow.takeover.BackupResponder.Wish;
import baton.shadow.takeover.host.Heartbeat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Acts as slurmctld's backup, and takes over on request or failure. Not thread-safe. */
public final class StandbyTakeover {
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

  private final Migration move;
  private final int index;
  private final boolean whenSilent;
  private final boolean withoutLost;
  private final boolean holdPending;
  private final Duration timeout;
  private Instant heard = Instant.now();
  private Optional<Instant> beat = Optional.empty();

  /**
   * @param index which SlurmctldHost this is, from 0
   * @param whenSilent whether it is time when slurmctld has died, and not only when an
   *     administrator says so
   * @param withoutLost whether to go on without jobs and reservations that cannot be taken over
   * @param holdPending see {@link Takeover#holdingPending}
   */
  public StandbyTakeover(
      Migration move, int index, boolean whenSilent, boolean withoutLost, boolean holdPending) {
    this.move = move;
    this.index = index;
    this.whenSilent = whenSilent;
    this.withoutLost = withoutLost;
    this.holdPending = holdPending;
    this.timeout = move.site().conf().slurmctldTimeout();
  }

  /**
   * Returns when the controllers run the cluster, or an administrator ended the waiting.
   *
   * @throws IOException if something else stands there
   */
  public void run() throws IOException, InterruptedException {
    SlurmConf conf = move.site().conf();
    String host = conf.controllers().get(index).name();
    try (BackupResponder post = BackupResponder.at(conf, index, move.site().state())) {
      move.takesPost(host + ":" + conf.slurmctldPort());
      move.say(
          "waiting at %s for scontrol takeover%s",
          host, whenSilent ? ", or for slurmctld to fail" : "");
      while (await(post)) {
        try {
          // it may have waited for months
          new Takeover(move.withConfReadAgain(), withoutLost, () -> leave(post))
              .holdingPending(holdPending)
              .run(false);
          return;
        } catch (MigrationRefused | IOException failure) {
          post.answer(SlurmError.ESLURM_DISABLED);
          move.say("not taken over: %s", failure.getMessage());
          Thread.sleep(LOOK_AGAIN.toMillis());
        }
      }
      move.say("stopped waiting: no takeover was made");
    }
  }

  /** The controller of this host needs the port now. */
  private static void leave(BackupResponder post) {
    post.answer(SlurmError.SLURM_SUCCESS);
    post.close();
  }

  /** True when it is time; false when nobody waits any more. */
  private boolean await(BackupResponder post) throws InterruptedException {
    heard = Instant.now();
    while (true) {
      Optional<Wish> wish = post.await(timeout.dividedBy(3));
      if (wish.isPresent()) {
        return wish.get() == Wish.TAKE_OVER;
      }
      if (whenSilent && isDead()) {
        move.say("slurmctld has been silent for %d s", timeout.toSeconds());
        move.slurmctld().isDead();
        return true;
      }
    }
  }

  /**
   * Silence may be the network's: whoever writes its heartbeat lives, and whose heartbeat cannot be
   * read may live.
   */
  private boolean isDead() {
    Optional<Instant> before = beat;
    beat = Heartbeat.last(move.site().state());
    if (move.slurmctld().answering().isPresent()) {
      heard = Instant.now();
      return false;
    }
    boolean silent = Duration.between(heard, Instant.now()).compareTo(timeout) > 0;
    if (silent && beat.isEmpty()) {
      move.say("slurmctld is silent, but its heartbeat cannot be read: nothing is taken over");
    }
    return silent && beat.isPresent() && beat.equals(before);
  }
}
