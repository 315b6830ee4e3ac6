package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The jars that the build has put into target/baton/lib, and so into every package. */
class LibrariesIT {
  private static final Path LIB = Path.of("target/baton/lib");
  private static final String SHADED_NETTY = "org/apache/ratis/thirdparty/io/netty/";

  private static List<Path> jars(String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(LIB, glob + ".jar")) {
      jars.forEach(found::add);
    }
    return found;
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  @Test
  void eachJarHasALicenceWhoseTextIsShipped() throws IOException {
    List<Path> unlisted = jars("*");
    for (String line : Files.readAllLines(Path.of("THIRD-PARTY"))) {
      if (line.startsWith("#")) {
        continue;
      }
      String[] columns = line.split(" {2,}", -1);
      assertTrue(unlisted.removeAll(jars(columns[0])), "no jar is left for " + line);
      for (String place : columns[2].split(" ", -1)) {
        String[] inJar = place.split("!", 2);
        assertTrue(
            inJar.length == 2
                ? entries(jars(inJar[0]).get(0)).contains(inJar[1])
                : Files.exists(Path.of(place)) || Files.exists(Path.of("..", place)),
            place);
      }
    }
    assertEquals(List.of(), unlisted, "add them to dist/THIRD-PARTY");
  }

  @Test
  void noClassIsThereTwice() throws IOException {
    Map<String, Path> homes = new HashMap<>();
    for (Path jar : jars("*")) {
      for (String entry : entries(jar)) {
        if (entry.endsWith(".class") && !entry.endsWith("module-info.class")) {
          assertNull(homes.put(entry, jar), entry + " is also in " + jar);
        }
      }
    }
    assertTrue(homes.containsKey("baton/dist/Baton.class"));
  }

  @Test
  void batonsOwnJarsCarryTheLicence() throws IOException {
    assertFalse(jars("baton-*").isEmpty());
    for (Path jar : jars("baton-*")) {
      assertTrue(
          entries(jar).containsAll(List.of("META-INF/LICENSE", "META-INF/NOTICE")), jar.toString());
    }
  }

  /** Unit tests have Ratis' whole jar, so they would not notice what the packed one lacks. */
  @Test
  void ratisLacksItsNetworkCodeButNothingThatItsServerNames() throws Exception {
    List<String> kept = entries(jars("ratis-thirdparty-*").get(0));
    assertFalse(
        kept.stream().anyMatch(entry -> entry.matches(".*/(grpc|netty/handler|native)/.*")));
    Pattern shaded = Pattern.compile("org/apache/ratis/thirdparty/(?:[a-z0-9]+/)+[A-Z]\\w*");
    try (ZipFile server = new ZipFile(jars("ratis-server-[0-9]*").get(0).toFile())) {
      for (ZipEntry entry : server.stream().toList()) {
        String code =
            new String(server.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
        shaded
            .matcher(code)
            .results()
            .forEach(name -> assertTrue(kept.contains(name.group() + ".class"), name::group));
      }
    }
    URL[] alone = {jars("ratis-thirdparty-*").get(0).toUri().toURL()};
    try (URLClassLoader packed = new URLClassLoader(alone, ClassLoader.getPlatformClassLoader())) {
      packed
          .loadClass(SHADED_NETTY.replace('/', '.') + "util.internal.PlatformDependent")
          .getMethod("freeDirectBuffer", ByteBuffer.class)
          .invoke(null, ByteBuffer.allocateDirect(1));
    }
  }
}
