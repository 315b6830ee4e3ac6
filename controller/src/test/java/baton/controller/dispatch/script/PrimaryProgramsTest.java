package baton.controller.dispatch.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** SlurmctldPrimaryOnProg and SlurmctldPrimaryOffProg. */
final class PrimaryProgramsTest {
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final List<String> ran = new ArrayList<>();
  private boolean leads;
  private boolean hangs;
  private final PrimaryPrograms programs =
      new PrimaryPrograms(log::state, () -> leads, this::run, time);

  @BeforeEach
  void configure() {
    ClusterConfig config =
        ClusterConfig.builder()
            .clusterName("test")
            .release("22.05")
            .parameters(
                List.of(
                    Parameter.builder().name("SlurmctldPrimaryOffProg").value("off").build(),
                    Parameter.builder().name("SlurmctldPrimaryOnProg").value("on").build()))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).start(true).build());
  }

  @Test
  void eachChangeOfRoleRunsOneProgram() {
    lead(false, false, true, true, false, true);
    programs.onClose();
    assertEquals(List.of("off", "on", "off", "on", "off"), ran);
  }

  @Test
  void aFollowerThatStopsRunsNothingMore() {
    lead(false);
    programs.onClose();
    assertEquals(List.of("off"), ran);
  }

  /** OffProg would remove the address of the slurmctld on this host. */
  @Test
  void besideSlurmctldNothingRuns() {
    standBy();
    lead(false);
    programs.onClose();
    assertEquals(List.of(), ran);
  }

  @Test
  void theLeaderGivesItsAddressUpAtAHandback() {
    lead(true);
    standBy();
    lead(false, false);
    assertEquals(List.of("on", "off"), ran);
  }

  @Test
  void aProgramThatHangsDelaysTheNextOnlyForAWhile() {
    hangs = true;
    lead(true, false);
    assertEquals(List.of("on"), ran);
    time.pass(Duration.ofSeconds(10));
    lead(false);
    assertEquals(List.of("on", "off"), ran);
  }

  private void standBy() {
    for (Ownership next : List.of(Ownership.CLOSING, Ownership.HANDED_BACK, Ownership.STANDBY)) {
      log.apply(ChangeOwnership.builder().time(time.now()).ownership(next).build());
    }
    assertEquals(Ownership.STANDBY, log.state().facts().ownership());
  }

  private void lead(boolean... rounds) {
    for (boolean round : rounds) {
      leads = round;
      programs.doWork();
    }
  }

  private ScriptRunner.Script run(
      List<String> command, List<String> environment, Duration limit, Consumer<Boolean> told) {
    ran.addAll(command);
    if (!hangs) {
      told.accept(true);
    }
    return () -> {};
  }
}
