package baton.controller.web.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Ownership;
import baton.controller.web.ApiError;
import baton.controller.web.Calls;
import baton.controller.web.controllers.ControllerList;
import baton.controller.web.migration.MigrationStatus.Progress;
import baton.controller.web.migration.MigrationStatus.Step;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MigrationEndpointTest {
  private final Fixture cluster = Fixture.withNodes(1);
  private boolean quorum = true;

  /** A report with this readiness; a damaged one for null. */
  private record Report(String cluster, String readiness) implements ShadowFindings.Source {
    @Override
    public Path directory() {
      return Path.of("/srv/it's");
    }

    @Override
    public Optional<ShadowFindings> read() throws IOException {
      if (readiness == null) {
        throw new IOException("damaged");
      }
      return Optional.of(
          new ShadowFindings(
              cluster, readiness, "Verdict.", 0, 0, null, 0, List.of(), List.of(), List.of()));
    }
  }

  private MigrationStatus status(Uid user, Ownership phase, long leaseAge, Report report) {
    ClusterState state =
        cluster
            .state()
            .with(
                cluster.state().facts().toBuilder()
                    .ownership(phase)
                    .importId(7)
                    .move(1)
                    .mover("root on ctl")
                    .moverHeard(cluster.now().minusSeconds(leaseAge))
                    .build());
    ControllerList.Member member = new ControllerList.Member("a", "ctl:6900", 0L, 0L, null);
    ControllerList group = new ControllerList(0, "a", quorum, "a", 1, 1, null, List.of(member));
    return new MigrationEndpoint(() -> group, report).status(Calls.by(user, state, cluster.now()));
  }

  /** The steps that are next or running, with their first command. */
  private String current(Ownership phase, long leaseAge, String readiness) {
    MigrationStatus status = status(Uid.ROOT, phase, leaseAge, new Report("test", readiness));
    return Stream.concat(status.takeover().stream(), status.handback().stream())
        .filter(step -> step.progress() == Progress.NEXT || step.progress() == Progress.RUNNING)
        .map(MigrationEndpointTest::describe)
        .collect(Collectors.joining("; "));
  }

  private static String describe(Step step) {
    return step.progress() == Progress.RUNNING ? step.title() + "…" : step.commands().get(0);
  }

  @Test
  void theNextCommandFollowsTheCluster() {
    assertEquals(
        "baton shadow --report --data '/srv/it'\\''s'",
        current(Ownership.STANDBY, 99, "not_ready"));
    assertEquals("baton preflight", current(Ownership.STANDBY, 99, "ready"));
    assertEquals("Take over…", current(Ownership.STANDBY, 1, "not_ready"));
    assertEquals("Take over…", current(Ownership.IMPORTING, 1, "ready"));
    assertEquals("baton takeover --controller ctl:6900", current(Ownership.IMPORTING, 99, "ready"));
    assertEquals("", current(Ownership.ACTIVE, 99, "not_ready"));
    assertEquals("Hand back…", current(Ownership.CLOSING, 1, "ready"));
    assertEquals(
        "baton handback --controller ctl:6900", current(Ownership.HANDED_BACK, 99, "ready"));
    quorum = false;
    assertEquals(
        "baton cluster members --controller ctl:6900", current(Ownership.STANDBY, 99, "not_ready"));
  }

  @Test
  void aDamagedOrForeignReportIsNamedAndNotUsed() {
    MigrationStatus damaged = status(Uid.ROOT, Ownership.STANDBY, 99, new Report("test", null));
    assertEquals("The report in /srv/it's cannot be read: damaged", damaged.shadowProblem());
    assertNull(status(Uid.ROOT, Ownership.STANDBY, 99, new Report("other", "ready")).shadow());
  }

  @Test
  void usersAreRefused() {
    Report report = new Report("test", "ready");
    assertEquals(
        403,
        assertThrows(ApiError.class, () -> status(Calls.BOB, Ownership.STANDBY, 99, report))
            .status());
  }
}
