package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.model.JobState;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A controller reloads a file from its agent that lacks n2, where a job runs. */
final class OutdatedReloadTest {
  @ParameterizedTest
  @CsvSource({"NODE, true, true", "NODE, false, true", "LOGIN, true, false"})
  void theJobSurvivesWhileItsMachineIsANode(MachineRole role, boolean byAgent, boolean survives) {
    Fixture cluster = Fixture.withNodes(2);
    Machine n2 =
        Machine.builder()
            .name(MachineName.of("n2"))
            .roles(MachineRoles.of(role))
            .identity(Bytes.of((byte) 2))
            .build();
    MachineSettings settings = MachineSettings.builder().source(ConfSource.GROUP).build();
    cluster.show(
        state -> state.toBuilder().machines(Machines.NONE.with(settings).with(n2)).build());
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n2"));
    cluster.schedule();

    Outcome outcome =
        cluster.apply(
            Configure.builder()
                .time(cluster.now())
                .config(Fixture.config(1))
                .byAgent(byAgent)
                .build());

    assertEquals(survives, cluster.job(id).state() == JobState.RUNNING);
    assertEquals(survives, outcome.reply() instanceof Reply.Rejected);
  }
}
