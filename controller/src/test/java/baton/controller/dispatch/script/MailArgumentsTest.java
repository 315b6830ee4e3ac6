package baton.controller.dispatch.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class MailArgumentsTest {
  @Test
  void noOptionIsTakenFromAUser() {
    assertTrue(MailArguments.haveAddress(List.of("-s", "Slurm Job_id=1", "alice")));
    assertFalse(MailArguments.haveAddress(List.of("-s", "Slurm Job_id=1", "-Sexpandaddr")));
  }

  @Test
  void noRecipientIsAnOptionAFileOrACommand() {
    for (String list :
        List.of(
            "a,-Sx",
            "a -Sx",
            "a\n-Sx",
            "<-Sx>",
            "+folder",
            "a,/state/x",
            "a/../x",
            "|id",
            "*",
            "?x",
            "[!a]x")) {
      assertFalse(MailArguments.haveAddress(List.of("-s", "subject", list)), list);
    }
    for (String list :
        List.of("a-b+c@example.org, d@example.org", "o'b@example.org", "chat:#ops")) {
      assertTrue(MailArguments.haveAddress(List.of("-s", "subject", list)), list);
    }
  }

  @Test
  void aSubjectIsOneLine() {
    assertEquals(
        List.of("-s", "Name=a Bcc: all Began", "alice"),
        MailArguments.safe(List.of("-s", "Name=a\r\nBcc: all\tBegan", "alice")));
  }
}
