package baton.controller.dispatch.credential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.conf.NameServiceFailure;
import baton.controller.model.JobRequest;
import baton.protocol.message.Identity;
import baton.protocol.type.Longs;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** With which groups a job and its steps start. */
final class JobOwnerTest {
  private final JobRequest request =
      Fixture.batch().identity("bob|/home/bob|/bin/sh||2002,3002").build();
  private Supplier<Identity> nameService;
  private Executor lookUps = Runnable::run;
  private final PromptIdentities owners =
      new PromptIdentities(
          (user, group) -> nameService.get(), TimeSource.system(), work -> lookUps.execute(work));

  private void bobIsIn(long group) {
    nameService = () -> Identity.builder().userName("bob").groupIds(Longs.of(2002, group)).build();
  }

  private void assertStartsIn(long group) {
    assertEquals(
        Longs.of(2002, group),
        owners.forStep(request).toCompletableFuture().join().groupIds(),
        "a step");
    assertEquals(Longs.of(2002, group), owners.of(request).groupIds(), "a script");
  }

  @Test
  void groupsThatChangedWhileTheJobWaitedCount() {
    bobIsIn(3003);
    assertStartsIn(3003);
    bobIsIn(3004);
    owners.askAgain();
    assertStartsIn(3004);
  }

  @Test
  void theRecordStandsInWhileTheNameServiceFails() {
    nameService =
        () -> {
          throw new NameServiceFailure("down");
        };
    assertStartsIn(3002);
  }

  @Test
  void soItDoesWhereTheNameServiceDeniesTheUser() {
    nameService = () -> Identity.DEFAULT;
    assertStartsIn(3002);
  }

  @Test
  void theRecordGoesBeforeAnOldAnswerWhileTheNameServiceHangs() {
    bobIsIn(3001);
    assertStartsIn(3001);
    owners.askAgain();
    lookUps = never -> {};
    assertStartsIn(3002);
  }

  @Test
  void aJobThatWasTakenOverIsNotLaunchedForAnOwnerWhoHasVanished() {
    JobRequest taken = request.toBuilder().identity(null).userName("bob").build();
    nameService = () -> Identity.DEFAULT;
    assertThrows(NameServiceFailure.class, () -> owners.of(taken));
    assertEquals(taken.userId(), owners.forKill(taken).userId(), "it can still be ended");
    bobIsIn(3003);
    owners.askAgain();
    assertEquals(Longs.of(2002, 3003), owners.of(taken).groupIds());
  }

  @Test
  void aStepOfAJobThatWasTakenOverDoesNotWaitForEver() throws Exception {
    JobRequest taken = request.toBuilder().identity(null).build();
    lookUps = never -> {};
    Identity numbers = owners.forStep(taken).toCompletableFuture().get(1, TimeUnit.MINUTES);
    assertEquals(taken.userId(), numbers.userId());
    assertNull(numbers.userName());
  }
}
