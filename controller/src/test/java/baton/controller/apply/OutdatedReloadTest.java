package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.ConfStamp;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A controller reloads a file from its agent that lacks n2. */
final class OutdatedReloadTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aJobOnTheNodeSurvives(boolean byAgent) {
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n2"));
    cluster.schedule();

    assertInstanceOf(Reply.Rejected.class, reload(MachineRole.NODE, byAgent));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"NODE, 2", "LOGIN, 1"})
  void anIdleNodeStaysWhileItsMachineHasTheRole(MachineRole role, int nodes) {
    reload(role, true);
    assertEquals(nodes, cluster.state().nodes().size());
  }

  @Test
  void aNewFileEndsTheRecordOfThePreviousOne() {
    MachineSettings settings =
        MachineSettings.builder().source(ConfSource.GROUP).confInForce("previous").build();
    cluster.show(state -> state.toBuilder().machines(Machines.NONE.with(settings)).build());
    cluster.apply(
        Configure.builder()
            .time(cluster.now())
            .config(Fixture.config(2))
            .digest("new")
            .stamp(ConfStamp.of(settings, List.of()))
            .build());
    assertEquals("", cluster.state().machines().settings().confInForce());
  }

  @Test
  void aNodeThatTheOldFileMadeInvalidRegistersAgain() {
    NodeName n1 = NodeName.of("n1");
    NodeRegistration smaller =
        cluster.state().nodes().require(n1).registration().get(0).toBuilder()
            .realMemoryMiB(1)
            .build();
    cluster.apply(NodeRegistered.builder().time(cluster.now()).registration(smaller).build());
    assertFalse(cluster.state().nodes().require(n1).registrationOwed());
    reload(MachineRole.LOGIN, true);
    assertTrue(cluster.state().nodes().require(n1).registrationOwed());
  }

  private Reply reload(MachineRole role, boolean byAgent) {
    Machine n2 =
        Machine.builder()
            .name(MachineName.of("n2"))
            .roles(MachineRoles.of(role))
            .facts("CPUs=4")
            .identity(Bytes.of((byte) 2))
            .build();
    MachineSettings settings = MachineSettings.builder().source(ConfSource.GROUP).build();
    cluster.show(
        state -> state.toBuilder().machines(Machines.NONE.with(settings).with(n2)).build());
    return cluster
        .apply(
            Configure.builder()
                .time(cluster.now())
                .config(Fixture.config(1))
                .byAgent(byAgent)
                .build())
        .reply();
  }
}
