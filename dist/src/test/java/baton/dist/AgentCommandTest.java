package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

final class AgentCommandTest {
  private static final CommandSpec SPEC = new CommandLine(CommandSpec.create()).getCommandSpec();

  @TempDir private Path directory;

  @Test
  void linesBeginAfterTheMarkOfAnEditor() throws IOException {
    Path lines = directory.resolve("lines");
    Files.writeString(lines, "\ufeffMaxJobCount=5\n");
    assertEquals("MaxJobCount=5\n", AgentCommand.fileText(SPEC, lines));
  }

  /** Whoever looks at the list of processes could join with it before the machine does. */
  @Test
  void whatIsToBeTypedHidesTheToken() throws Exception {
    String baton = "baton() { echo \"it reads $(cat)\"; echo \"it is called with $*\"; }; ";
    Process shell =
        new ProcessBuilder("sh", "-c", baton + AgentCommand.howToJoin("batonm1.abc")).start();
    String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("it reads batonm1.abc\nit is called with agent join --token-file -\n", said);
  }

  @Test
  void setFileNeedsEitherAFileOrRemove() {
    assertTrue(refusal("set-file", "topology.conf").contains("either FILE or --remove"));
    assertTrue(refusal("set-file", "topology.conf", "-", "--remove").contains("either FILE or"));
  }

  private static String refusal(String... arguments) {
    StringWriter err = new StringWriter();
    assertEquals(
        2, new CommandLine(new AgentCommand()).setErr(new PrintWriter(err)).execute(arguments));
    return err.toString();
  }

  @Test
  void standardInputIsReadButMustNotBeEmpty() {
    byte[] line = "SwitchName=s\n".getBytes(StandardCharsets.UTF_8);
    assertEquals("SwitchName=s\n", AgentCommand.inputText(SPEC, new ByteArrayInputStream(line)));
    assertThrows(
        ParameterException.class,
        () -> AgentCommand.inputText(SPEC, InputStream.nullInputStream()));
  }

  @Test
  void namesTheFileThatIsNotThere() {
    Path missing = directory.resolve("missing");
    ParameterException refused =
        assertThrows(ParameterException.class, () -> AgentCommand.fileText(SPEC, missing));
    assertTrue(refused.getMessage().startsWith(missing + " cannot be read"));
  }
}
