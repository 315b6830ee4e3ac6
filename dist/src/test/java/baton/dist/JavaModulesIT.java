package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** Other tests have a whole JDK, so they would not notice what baton-java and the image lack. */
final class JavaModulesIT {
  private static final Pattern JDK_MODULE = Pattern.compile("-> ((?:java|jdk)\\.\\S+)");

  @Test
  void theRuntimeHasTheModulesThatTheJarsUse() throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("--multi-release", "25", "--ignore-missing-deps", "-summary"));
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(Path.of("target/baton/lib"), "*.jar")) {
      jars.forEach(jar -> arguments.add(jar.toString()));
    }
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    ToolProvider jdeps = ToolProvider.findFirst("jdeps").orElseThrow();
    assertEquals(0, jdeps.run(out, out, arguments.toArray(String[]::new)), said::toString);

    assertEquals(
        JDK_MODULE
            .matcher(said.toString())
            .results()
            .map(match -> match.group(1))
            .distinct()
            .sorted()
            .toList(),
        Files.readAllLines(Path.of("java/modules")).stream()
            .filter(line -> !line.startsWith("#"))
            .toList());
  }
}
