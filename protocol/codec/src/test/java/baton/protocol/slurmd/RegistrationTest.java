package baton.protocol.slurmd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.golden.Recorded;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistrationTest {
  @Test
  void saysWhatASlurmdSaidThatHadStarted() {
    NodeRegistrationStatus recorded =
        (NodeRegistrationStatus)
            Recorded.body(
                Release.V22_05, MessageType.MESSAGE_NODE_REGISTRATION_STATUS, "03-register");
    NodeModel model =
        new NodeModel(
            Release.V22_05, recorded.cpus(), 0, recorded.realMemoryMib(), false, Instant.EPOCH);
    NodeRegistrationStatus ours =
        (NodeRegistrationStatus) Registration.of("n1", model, List.of(), true).body();
    // what is true of another machine, at another time
    assertEquals(
        recorded,
        ours.toBuilder()
            .timestamp(recorded.timestamp())
            .slurmdStartTime(recorded.slurmdStartTime())
            .operatingSystem(recorded.operatingSystem())
            .tmpDiskMib(recorded.tmpDiskMib())
            .uptimeSeconds(recorded.uptimeSeconds())
            .configHash(recorded.configHash())
            .cpuLoad(recorded.cpuLoad())
            .freeMemoryMib(recorded.freeMemoryMib())
            .version(recorded.version())
            .build());
  }
}
