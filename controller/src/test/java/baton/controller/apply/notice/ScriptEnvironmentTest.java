package baton.controller.apply.notice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a job's owner can put into the environment of the controller's programs. */
final class ScriptEnvironmentTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @Test
  void spankVariablesHaveTheirPrefix() {
    cluster.configure(config -> config.parameters(Fixture.parameters("PrologSlurmctld=/bin/true")));
    JobId id =
        cluster.accepted(Fixture.batch().spankEnvironment(List.of("PATH=/home", "SPANK_X=a=b")));
    cluster.schedule();
    List<String> told = cluster.state().effectsOf(id).iterator().next().environment();
    assertEquals(
        List.of("SPANK_PATH=/home", "SPANK_X=a=b"),
        told.stream().filter(variable -> !variable.startsWith("SLURM_")).toList());
  }
}
