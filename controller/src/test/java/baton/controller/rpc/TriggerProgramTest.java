package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.controller.model.Parameter;
import baton.controller.rules.TriggerEvent;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.Trigger;
import baton.protocol.message.TriggerInfo;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rights of the user who sets a trigger count for its program, not the controller's. */
final class TriggerProgramTest {
  private static final long STRANGER = 54_321;

  private final RpcFixture asked = new RpcFixture();

  @ParameterizedTest
  @CsvSource({
    "rwx------, true, true",
    "rw-r-xr-x, true, false",
    "rwxr-x---, false, false",
    "rwxr-xr-x, false, true"
  })
  void theModeDecides(String mode, boolean owns, boolean accepted, @TempDir Path directory)
      throws IOException {
    Parameter anybody =
        Parameter.builder().name("SlurmctldParameters").value("allow_user_triggers").build();
    asked.apply(
        Configure.builder()
            .time(Instant.ofEpochSecond(1_700_000_100))
            .config(
                RpcFixture.config().toBuilder()
                    .slurmUserUid(Uid.ROOT)
                    .parameters(List.of(anybody))
                    .build())
            .build());
    Path program = Files.createFile(directory.resolve("tell"));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString(mode));
    Trigger trigger =
        Trigger.builder()
            .resourceType(TriggerEvent.OF_NODES)
            .resourceId("*")
            .triggerType(TriggerEvent.DOWN)
            .program(program + " now")
            .build();
    long owner = Integer.toUnsignedLong((int) Files.getAttribute(program, "unix:uid"));
    Answer answer =
        asked.ask(
            Release.V24_11,
            MessageType.REQUEST_TRIGGER_SET,
            TriggerInfo.builder().triggers(List.of(trigger)).build(),
            owns ? owner : STRANGER);
    assertEquals(
        accepted ? Answer.success() : Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED), answer);
  }
}
