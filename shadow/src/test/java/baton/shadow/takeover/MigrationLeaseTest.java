package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.access.ClusterAccess;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.HoldMove;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Ownership;
import baton.shadow.takeover.host.HostProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two commands at once: one moves the cluster. */
final class MigrationLeaseTest {
  private static final String ELSEWHERE = "another-host 17 0";

  /** Controllers whose clock goes on by some seconds with each command. */
  private static final class Controllers implements ClusterAccess {
    private ClusterState state =
        StateMachine.apply(
                ClusterState.empty(),
                AdoptFormat.builder().time(Instant.EPOCH).format(Format.newest()).build())
            .next();
    private Instant now = Instant.ofEpochSecond(1000);
    private long tick = 1;
    private Runnable meanwhile = () -> {};

    @Override
    public synchronized ClusterState state() {
      return state;
    }

    @Override
    public synchronized Optional<String> carryOut(Command command) {
      now = now.plusSeconds(tick);
      Outcome outcome = StateMachine.apply(state, ClusterAccess.at(now, command));
      state = outcome.next();
      meanwhile.run();
      return outcome.reply() instanceof Reply.Rejected refused
          ? Optional.of(refused.text())
          : Optional.empty();
    }

    void holds(long move, String process) {
      HoldMove hold =
          HoldMove.builder().time(now).move(move).mover("a colleague").process(process).build();
      state = StateMachine.apply(state, hold).next();
    }

    @Override
    public Optional<byte[]> blob(BlobId id) {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }

  private final Controllers controllers = new Controllers();

  private MigrationLease take(String command) throws Exception {
    return MigrationLease.take(controllers, command, System::nanoTime);
  }

  private static ChangeOwnership closing() {
    return ChangeOwnership.builder().ownership(Ownership.CLOSING).build();
  }

  @Test
  void theSecondIsRefusedAndTheFirstGoesOn() throws Exception {
    try (MigrationLease first = take("baton handback")) {
      MigrationRefused refusal = assertThrows(MigrationRefused.class, () -> take("baton handback"));
      assertTrue(refusal.getMessage().contains("moved by baton handback on "));
      assertTrue(controllers.carryOut(closing()).isPresent());
      assertEquals(Optional.empty(), first.carryOut(closing()));
      assertDoesNotThrow(first::require);
    }
    take("baton takeover").close();
  }

  @Test
  void oneThatStoodStillWhileAnotherMovedTheClusterEnds() throws Exception {
    AtomicLong nanos = new AtomicLong();
    try (MigrationLease first = MigrationLease.take(controllers, "baton takeover", nanos::get)) {
      synchronized (controllers) {
        controllers.tick = 40;
        take("baton takeover").close();
      }
      nanos.set(TimeUnit.SECONDS.toNanos(80));
      String said = assertThrows(IOException.class, first::require).getMessage();
      assertTrue(said.endsWith("another has moved the cluster since"), said);
      assertEquals(0, controllers.state().facts().move());
    }
  }

  @Test
  void aDeathOfSlurmctldIsCertainForOneMove(@TempDir Path directory) throws Exception {
    Site site = SlurmctldTest.site(directory, "SlurmctldTimeout=4", Optional.empty());
    Migration move =
        new Migration(controllers, site, new Slurmctld(site, SlurmctldTest::nobody), any -> {});
    move.slurmctld().isDead();
    move.alone("baton takeover", () -> {});
    String said = assertThrows(IOException.class, move.slurmctld()::stop).getMessage();
    assertTrue(said.contains("it may still be running"), said);
  }

  @Test
  void oneThatWasKilledOnThisHostIsSucceededAtOnce() throws Exception {
    HostProcess own = HostProcess.own();
    controllers.holds(7, new HostProcess(own.host(), own.pid(), 1).toString());
    take("baton handback").close();
    assertEquals(0, controllers.state().facts().move());
  }

  @Test
  void oneOfAnotherHostIsSucceededWhenItIsNotHeardAnyMore() throws Exception {
    controllers.holds(7, ELSEWHERE);
    controllers.tick = 20;
    take("baton handback").close();
    controllers.holds(8, ELSEWHERE);
    controllers.meanwhile = () -> controllers.holds(8, ELSEWHERE);
    assertThrows(MigrationRefused.class, () -> take("baton handback"));
  }
}
