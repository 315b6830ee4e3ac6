package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.protocol.net.OwnHost;
import baton.shadow.takeover.host.HostProcess;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives one command the exclusive right to migrate the cluster. The controllers refuse its changes
 * once another command takes the lease. Run steps on one thread.
 */
final class MigrationLease implements ClusterAccess {
  private static final long SAY_SECONDS = 5;
  private static final long LOOK_MILLIS = 500;

  private final ClusterAccess controllers;
  private final HoldMove own;
  private final LongSupplier nanos;
  private final ScheduledExecutorService saying =
      Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "hold-move");
        thread.setDaemon(true);
        return thread;
      });

  private volatile Optional<String> lost = Optional.empty();

  /** When the last word was sent that had an answer. */
  private volatile long saidNanos;

  private MigrationLease(ClusterAccess controllers, HoldMove own, LongSupplier nanos) {
    this.controllers = controllers;
    this.own = own.toBuilder().insteadOf(own.move()).build();
    this.nanos = nanos;
    this.saidNanos = nanos.getAsLong();
  }

  /**
   * Waits until it is certain whether another moves the cluster, for half a minute at most: one
   * that was interrupted is not heard of any more.
   *
   * @param command what moves it, for people
   * @throws MigrationRefused if another does
   */
  static MigrationLease take(ClusterAccess controllers, String command, LongSupplier nanos)
      throws MigrationRefused, IOException, InterruptedException {
    HostProcess process = HostProcess.own();
    HoldMove wish =
        HoldMove.builder()
            .move(UUID.randomUUID().getMostSignificantBits() >>> 1 | 1)
            .mover(command + " on " + OwnHost.name() + " (process " + process.pid() + ")")
            .process(process.toString())
            .build();
    long other = 0;
    Instant heard = null;
    while (true) {
      Optional<String> refusal = controllers.carryOut(wish);
      if (refusal.isEmpty()) {
        MigrationLease hold = new MigrationLease(controllers, wish, nanos);
        hold.goOn();
        return hold;
      }
      ClusterFacts facts = controllers.state().facts();
      if (facts.move() == 0) {
        continue; // it has just ended
      }
      Optional<HostProcess> mover =
          HostProcess.parse(facts.moverProcess()).filter(HostProcess::isOfThisHost);
      boolean isAlive = mover.isPresent() && mover.get().isAlive();
      if (isAlive || (facts.move() == other && !facts.moverHeard().equals(heard))) {
        throw new MigrationRefused(refusal.get() + ": wait for it to finish");
      }
      other = facts.move();
      heard = facts.moverHeard();
      if (mover.isPresent()) {
        wish = wish.toBuilder().insteadOf(other).build();
      } else {
        Thread.sleep(LOOK_MILLIS);
      }
    }
  }

  private void goOn() {
    var _ = saying.scheduleWithFixedDelay(this::say, SAY_SECONDS, SAY_SECONDS, TimeUnit.SECONDS);
  }

  private void say() {
    long now = nanos.getAsLong();
    try {
      controllers.carryOut(own).ifPresent(why -> lost = Optional.of(why));
      saidNanos = now;
    } catch (IOException silent) {
      // the next step tells, or the next word
    }
  }

  /**
   * Makes certain before a step that the controllers do not see.
   *
   * @throws IOException if another moves the cluster now
   */
  void require() throws IOException {
    if (nanos.getAsLong() - saidNanos > TimeUnit.SECONDS.toNanos(3 * SAY_SECONDS)) {
      say(); // this process may have stood still, as after Ctrl-Z
    }
    if (lost.isPresent()) {
      throw new IOException("this command lost its migration lease and stops: " + lost.get());
    }
  }

  @Override
  public ClusterState state() throws IOException {
    return controllers.state();
  }

  @Override
  public Optional<String> carryOut(Command command) throws IOException {
    if (command instanceof ImportState part) {
      return controllers.carryOut(part.toBuilder().move(own.move()).build());
    }
    if (command instanceof ChangeOwnership change) {
      return controllers.carryOut(change.toBuilder().move(own.move()).build());
    }
    return controllers.carryOut(command);
  }

  @Override
  public Optional<byte[]> blob(BlobId id) throws IOException {
    return controllers.blob(id);
  }

  /** Lets the next one move it. The controllers stay open. */
  @Override
  public void close() {
    saying.shutdownNow();
    try {
      // its last word must not come after the end
      boolean unusedInTime = saying.awaitTermination(SAY_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      var _ = controllers.carryOut(own.toBuilder().ends(true).build());
    } catch (IOException silent) {
      // it is forgotten after a while
    }
  }
}
