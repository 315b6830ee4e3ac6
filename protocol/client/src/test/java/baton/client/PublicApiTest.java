package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Programs that were written against a release keep working. */
class PublicApiTest {
  private static final Path RECORDED = Path.of("api.txt");

  @Test
  void nothingLeavesTheApiAndNothingJoinsItUnnoticed() throws Exception {
    Set<String> found = signatures();
    List<String> recorded = Files.readAllLines(RECORDED);
    assertEquals(
        List.of(),
        recorded.stream().filter(line -> !found.contains(line)).toList(),
        "removed or changed");
    if ("write".equals(System.getProperty("baton.reference"))) {
      Files.write(RECORDED, found);
    }
    assertEquals(
        List.copyOf(found),
        Files.readAllLines(RECORDED),
        "record additions with -Dbaton.reference=write");
  }

  @Test
  void signaturesNameOnlyTheJdkAndThisPackage() throws Exception {
    Pattern foreign = Pattern.compile("(?<![\\w.])(?!java\\.|baton\\.client\\.)[a-z]+\\.[a-z]");
    assertEquals(List.of(), signatures().stream().filter(foreign.asPredicate()).toList());
  }

  @Test
  void theManualShowsTheExampleThatIsRunAndEveryOption() throws IOException {
    String page = Files.readString(Path.of("../../docs/user/java-client.md"));
    String example = Files.readString(Path.of("example/src/main/java/example/Hello.java"));
    assertTrue(page.contains(example.substring(example.indexOf("public final class"))));
    for (SbatchOption option : SbatchOption.values()) {
      assertTrue(
          page.contains("`--" + option.name().toLowerCase(Locale.ROOT).replace('_', '-') + "`"),
          option.name());
    }
  }

  private static Set<String> signatures() throws Exception {
    Set<String> all = new TreeSet<>();
    try (Stream<Path> files = Files.list(Path.of("target/classes/baton/client"))) {
      for (String file : files.map(path -> path.getFileName().toString()).toList()) {
        if (file.matches("[A-Z].*\\.class")) {
          add(Class.forName("baton.client." + file.replace(".class", "")), all);
        }
      }
    }
    return all;
  }

  private static void add(Class<?> type, Set<String> all) {
    if (!Modifier.isPublic(type.getModifiers())) {
      return;
    }
    all.add(type.getName() + " extends " + type.getSuperclass().getName());
    Stream.of(
            Stream.of(type.getInterfaces())
                .map(one -> "public " + type.getName() + " implements " + one.getName()),
            Stream.of(type.getDeclaredConstructors()).map(Constructor::toGenericString),
            Stream.of(type.getDeclaredMethods()).map(Method::toGenericString),
            Stream.of(type.getDeclaredFields()).map(Field::toGenericString))
        .flatMap(Function.identity())
        .filter(member -> member.startsWith("public "))
        .forEach(all::add);
  }
}
