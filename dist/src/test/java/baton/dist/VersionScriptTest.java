package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** bin/lib/version, in a repository that has only a pom.xml. */
class VersionScriptTest {
  @TempDir private Path tree;

  private String shell(String commands) throws IOException {
    return Programs.require("sh", "-ec", "cd \"$0\"; " + commands, tree.toString()).strip();
  }

  private String commit(String revision, int day) throws IOException {
    Files.writeString(tree.resolve("pom.xml"), "<revision>" + revision + "</revision>\n");
    return shell(
        "git add -A; GIT_COMMITTER_DATE='2027-01-%02d 12:00 +0000'".formatted(day)
            + " git -c user.name=test -c user.email=test@localhost commit -q --allow-empty -m next;"
            + " bin/lib/version");
  }

  @Test
  void aptSeesEachBuildAsNewerThanTheOneBefore() throws IOException {
    Path scripts = Path.of("../bin/lib").toAbsolutePath();
    shell(
        "git init -q; mkdir -p bin/lib; cp '%1$s/version' '%1$s/common.sh' bin/lib"
            .formatted(scripts));
    List<String> versions = new ArrayList<>(List.of("0.1.0"));
    versions.add(commit("0.3.0-SNAPSHOT", 1));
    versions.add(commit("0.3.0-SNAPSHOT", 2));
    commit("0.3.0", 3);
    versions.add(shell("git tag v0.3.0; bin/lib/version"));
    versions.add(shell("touch changed; bin/lib/version"));
    versions.add(commit("0.4.0-SNAPSHOT", 4));

    assertEquals("0.3.0", versions.get(3));
    assertTrue(versions.get(1).startsWith("0.3.0~git20270101120000."), versions.get(1));
    for (int i = 1; i < versions.size(); i++) {
      assertTrue(
          Programs.run("dpkg", "--compare-versions", versions.get(i - 1), "lt", versions.get(i))
              .succeeded(),
          versions.toString());
    }
  }
}
