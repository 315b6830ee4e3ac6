package baton.controller.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ProgramsTest {
  @Test
  void longOutputIsWholeOrAnError() throws IOException {
    assertEquals(2 << 20, Programs.require("head", "-c", "2M", "/dev/zero").length());
    IOException cut =
        assertThrows(IOException.class, () -> Programs.require("head", "-c", "9M", "/dev/zero"));
    assertTrue(cut.getMessage().contains("printed more"), cut.getMessage());
  }
}
