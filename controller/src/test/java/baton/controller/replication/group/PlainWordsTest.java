package baton.controller.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.conf.SlurmUser;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.Uid;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

/** What gets into messages to administrators does not show the program's inside. */
final class PlainWordsTest {
  @Test
  void aFileThatMayNotBeReadIsNamedWithTheReason() {
    assertEquals("/data: permission denied", FailureText.of(new AccessDeniedException("/data")));
  }

  @Test
  void refusalsAreSaidInWords() {
    assertEquals(
        "no munged", new AuthRefusal(AuthRefusal.Reason.UNAVAILABLE, "no munged").toString());
    assertEquals("not for us", new AuthRefusal(AuthRefusal.Reason.NOT_FOR_US, "").toString());
    assertEquals(
        "no route", new SendFailure(SendFailure.Reason.UNREACHABLE, "no route").toString());
  }

  @Test
  void slurmUserIsSaidWithItsNumber() {
    assertEquals("slurm (uid 64030)", new SlurmUser("slurm", Uid.of(64030)).toString());
  }
}
