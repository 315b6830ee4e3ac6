package baton.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.out")
final class ClosedOutputTest {
  /** Otherwise {@code baton watch | head} never ends, and keeps one of its user's streams. */
  @Test
  void aCommandLearnsThatItsOutputIsClosed() throws IOException {
    PrintStream original = System.out;
    OutputStream pipe = OutputStream.nullOutputStream();
    System.setOut(new PrintStream(pipe, false, UTF_8));
    try {
      PrintWriter out = Baton.commandLine("watch").getSubcommands().get("watch").getOut();
      out.print("read\n");
      assertFalse(out.checkError());

      pipe.close();
      out.print("not read\n");
      assertTrue(out.checkError());
    } finally {
      System.setOut(original);
    }
  }
}
