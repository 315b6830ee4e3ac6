package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A rehearsal on a host that does not let it make namespaces. */
final class RehearsalTest {
  @Test
  void itSaysWhichRightItLacks() {
    String why =
        assertThrows(Refused.class, () -> Rehearsal.requireNamespaces(List.of("false")))
            .getMessage();
    assertTrue(why.contains("needs the right to make network and mount namespaces"), why);
    assertDoesNotThrow(() -> Rehearsal.requireNamespaces(List.of("true")));
  }
}
