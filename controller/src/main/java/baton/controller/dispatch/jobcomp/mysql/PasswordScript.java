package baton.controller.dispatch.jobcomp.mysql;

import baton.controller.process.ProcessStarter;
import baton.controller.process.ProcessTree;
import baton.controller.process.StartObstacle;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** JobCompPassScript, which prints {@code TOKEN=} and a password. Its output is never logged. */
public final class PasswordScript {
  private static final String PREFIX = "TOKEN=";
  private static final int LIMIT_SECONDS = 10;

  private PasswordScript() {}

  public static String run(Path script, Map<String, String> variables, ProcessStarter starter)
      throws IOException, InterruptedException {
    if (Files.getPosixFilePermissions(script).contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new IOException(script + " is writable by all users");
    }
    ProcessBuilder program =
        new ProcessBuilder(script.toString())
            .redirectInput(new File("/dev/null"))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    program.environment().clear();
    program.environment().putAll(variables);
    Process process = starter.start(program);
    try (InputStream output = process.getInputStream()) {
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(script + " ran for more than " + LIMIT_SECONDS + " s");
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            StartObstacle.of(script.toString(), program, process.exitValue())
                .orElse(script + " exited with code " + process.exitValue()));
      }
      // No more than is there: a child of the script may keep the pipe open.
      String text = new String(output.readNBytes(output.available()), StandardCharsets.UTF_8);
      int prefix = text.indexOf(PREFIX);
      String token = prefix < 0 ? "" : text.substring(prefix + PREFIX.length()).strip();
      if (token.isEmpty()) {
        throw new IOException(script + " printed no " + PREFIX);
      }
      return token;
    } finally {
      ProcessTree.kill(process);
    }
  }
}
