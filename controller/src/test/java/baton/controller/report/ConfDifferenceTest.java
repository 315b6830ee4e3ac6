package baton.controller.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterConfig;
import baton.controller.model.GresLine;
import baton.controller.model.Parameter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConfDifferenceTest {
  @Test
  void itNamesGresConfWhereSlurmConfIsTheSame() {
    ClusterConfig without = Fixture.withNodes(1).state().config();
    List<GresLine> lines = List.of(GresLine.builder().name("gpu").count(1).build());
    ClusterConfig with =
        without.toBuilder()
            .nodes(List.of(without.nodes().get(0).toBuilder().gresLines(lines).build()))
            .build();
    assertEquals("gres.conf for n1", ConfDifference.of(with, without));
  }

  @Test
  void itNamesWhatAnOldCopyLacks() {
    ClusterConfig now = Fixture.withNodes(6).state().config();
    ClusterConfig old = Fixture.withNodes(2).state().config();
    assertEquals("nodes n3, n4, n5 and 1 more; partitions main", ConfDifference.of(now, old));
    Parameter depth =
        Parameter.builder().name("SchedulerParameters").value("bf_max_job_test=50").build();
    ClusterConfig tuned = now.toBuilder().parameters(List.of(depth)).build();
    assertEquals("SchedulerParameters", ConfDifference.of(now, tuned));
    assertEquals("other settings", ConfDifference.of(now, now.toBuilder().maxJobCount(7).build()));
    assertEquals(
        "the emulated Slurm release, 22.05 instead of 24.11 (see --slurm-version)",
        ConfDifference.of(
            now.toBuilder().release("24.11").build(), now.toBuilder().release("22.05").build()));
  }
}
