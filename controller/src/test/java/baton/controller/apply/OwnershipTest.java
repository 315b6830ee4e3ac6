package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.command.TimePassed;
import baton.controller.model.JobState;
import baton.controller.model.Ownership;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who may run the cluster, and what is carried out for whom. */
class OwnershipTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private Reply become(Ownership next) {
    return cluster
        .apply(ChangeOwnership.builder().time(cluster.now()).ownership(next).build())
        .reply();
  }

  private Ownership ownership() {
    return cluster.state().facts().ownership();
  }

  @Test
  void onlyAClusterWithoutJobsBeginsToStandBy() {
    cluster.accepted(Fixture.batch());
    assertInstanceOf(Reply.Rejected.class, become(Ownership.STANDBY));
    assertEquals(Ownership.ACTIVE, ownership());
  }

  @Test
  void whatWasHandedBackCanBeTakenBackWithItsJobs() {
    JobId id = cluster.accepted(Fixture.batch());
    assertEquals(Reply.ACCEPTED, become(Ownership.HANDED_BACK));
    assertEquals(Reply.ACCEPTED, become(Ownership.HANDED_BACK));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_IN_STANDBY_MODE), cluster.submit(Fixture.batch().build()));
    assertEquals(Reply.ACCEPTED, become(Ownership.ACTIVE));
    assertEquals(id, cluster.state().jobs().firstKey().orElseThrow());
  }

  /** PrologFlags=Alloc,DeferBatch; the script of the first job has been sent. */
  @Test
  void aJobWhoseScriptWaitsForPrologsGoesBackWithItsEpilogsOwed() {
    cluster.configure(config -> config.prologFlags(0x21));
    JobId sent = cluster.accepted(Fixture.batch());
    JobId held = cluster.accepted(Fixture.batch().requeue(false));
    cluster.schedule();
    cluster.sendLaunch(sent);
    become(Ownership.HANDED_BACK);
    become(Ownership.HANDED_BACK);
    assertEquals(JobState.RUNNING, cluster.job(sent).state());
    assertEquals(JobState.PENDING, cluster.job(held).state());
    assertEquals(1, cluster.job(held).completingNodes().size());
    assertEquals(1, cluster.job(held).restartCount());
  }

  /** slurmctld would resume it without a script. */
  @Test
  void soDoesOneThatWasSuspendedInItsProlog() {
    cluster.configure(config -> config.prologFlags(0x21));
    JobId held = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.suspend(held);
    assertEquals(JobState.SUSPENDED, cluster.job(held).state());
    become(Ownership.HANDED_BACK);
    assertEquals(JobState.PENDING, cluster.job(held).state());
  }

  /** The last part of an import whose command was given up may still be under way. */
  @Test
  void whoGoesBackToStandingByTakesNoPartThatIsUnderWay() {
    become(Ownership.STANDBY);
    cluster.apply(ImportState.builder().time(cluster.now()).build());
    assertEquals(Ownership.IMPORTING, ownership());
    assertEquals(Reply.ACCEPTED, become(Ownership.STANDBY));
    ImportState late = ImportState.builder().time(cluster.now()).part(1).last(true).build();
    assertInstanceOf(Reply.Rejected.class, cluster.apply(late).reply());
    assertEquals(Ownership.STANDBY, ownership());
  }

  @Test
  void whatSlurmctldHasAgainIsForgotten() {
    cluster.accepted(Fixture.batch());
    become(Ownership.HANDED_BACK);
    assertEquals(Reply.ACCEPTED, become(Ownership.STANDBY));
    assertEquals(0, cluster.state().jobs().size());
  }

  @Test
  void whoStandsByOwnsTheClusterByAnImportAlone() {
    become(Ownership.STANDBY);
    assertInstanceOf(Reply.Rejected.class, become(Ownership.ACTIVE));
    assertInstanceOf(Reply.Rejected.class, become(Ownership.HANDED_BACK));
    ImportState all =
        ImportState.builder().time(cluster.now()).last(true).nextJobId(JobId.of(5)).build();
    assertEquals(Reply.ACCEPTED, cluster.apply(all).reply());
    assertEquals(Ownership.ACTIVE, ownership());
  }

  private Reply hold(long move, long insteadOf, long second, boolean ends) {
    return cluster
        .apply(
            HoldMove.builder()
                .time(cluster.now().plusSeconds(second))
                .move(move)
                .mover("mover " + move)
                .insteadOf(insteadOf)
                .ends(ends)
                .build())
        .reply();
  }

  private Reply become(Ownership next, long move) {
    return cluster
        .apply(ChangeOwnership.builder().time(cluster.now()).ownership(next).move(move).build())
        .reply();
  }

  @Test
  void oneAtATimeMovesTheCluster() {
    assertEquals(Reply.ACCEPTED, hold(1, 0, 0, false));
    Reply refusal =
        new Reply.Rejected(SlurmError.ESLURM_DISABLED, "the cluster is being moved by mover 1");
    assertEquals(refusal, hold(2, 0, 1, false));
    assertEquals(refusal, become(Ownership.HANDED_BACK, 2));
    assertEquals(refusal, become(Ownership.HANDED_BACK));
    assertEquals(refusal, cluster.apply(ImportState.builder().time(cluster.now()).build()).reply());
    assertEquals(Reply.ACCEPTED, become(Ownership.HANDED_BACK, 1));
    assertEquals(Reply.ACCEPTED, hold(1, 0, 2, true));
    assertEquals(Reply.ACCEPTED, hold(2, 0, 3, false));
  }

  @Test
  void whoIsDeadOrSilentIsSucceededAndHeardNoMore() {
    hold(1, 0, 0, false);
    assertEquals(Reply.ACCEPTED, hold(2, 1, 1, false));
    assertInstanceOf(Reply.Rejected.class, become(Ownership.HANDED_BACK, 1));
    assertInstanceOf(Reply.Rejected.class, hold(3, 0, 29, false));
    assertEquals(Reply.ACCEPTED, hold(3, 0, 31, false));
    hold(3, 0, 32, true);
    assertInstanceOf(Reply.Rejected.class, become(Ownership.HANDED_BACK, 2));
    assertEquals(Reply.ACCEPTED, become(Ownership.HANDED_BACK));
  }

  /** Time that passes would end jobs; a configuration is needed before there are any. */
  @ParameterizedTest
  @EnumSource(names = {"STANDBY", "HANDED_BACK"})
  void whoDoesNotOwnTheClusterChangesNothingInIt(Ownership other) {
    become(other);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_IN_STANDBY_MODE),
        cluster.apply(TimePassed.builder().time(cluster.now()).build()).reply());
    assertEquals(
        Reply.ACCEPTED,
        cluster
            .apply(
                Configure.builder()
                    .time(cluster.now())
                    .config(Fixture.config(2))
                    .start(true)
                    .build())
            .reply());
    assertEquals(other, ownership());
    assertEquals(2, cluster.state().nodes().size());
  }
}
