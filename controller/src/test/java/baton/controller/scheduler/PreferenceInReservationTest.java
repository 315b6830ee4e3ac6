package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with --constraint=slow and --prefer, in a reservation of the one fast node. */
final class PreferenceInReservationTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobStartsIfOnlyItsPreferenceFits(String release) {
    assertEquals(JobState.RUNNING, scheduled(release, "fast").state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobWaitsIfNeitherFits(String release) {
    assertEquals(JobReason.BAD_CONSTRAINTS, scheduled(release, "slow").reason());
  }

  private Job scheduled(String release, String prefer) {
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition fast = nodes.get(0).toBuilder().features("fast").build();
    NodeDefinition slow = nodes.get(1).toBuilder().features("slow").build();
    cluster.configure(config -> config.release(release).nodes(List.of(fast, slow)));
    ReservationChanges course =
        ReservationChanges.builder()
            .name("course")
            .users("2001")
            .nodes("n1")
            .start(cluster.now().plusSeconds(60))
            .durationMinutes(60)
            .build();
    cluster.createReservation(course);
    JobId id =
        cluster.accepted(Fixture.batch().reservation("course").features("slow").prefer(prefer));
    cluster.pass(60);
    cluster.schedule();
    return cluster.job(id);
  }
}
