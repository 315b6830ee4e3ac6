package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What is said of files that a real slurmctld saved, whole and damaged. */
final class StateCheckTest {
  private static final Path FIXTURE = Path.of("../importer/src/test/state/24.11");

  @TempDir Path directory;

  private Path copy() throws IOException {
    Path state = directory.resolve("state");
    try (Stream<Path> files = Files.walk(FIXTURE)) {
      for (Path file : files.toList()) {
        Files.copy(file, state.resolve(FIXTURE.relativize(file).toString()));
      }
    }
    return state;
  }

  private List<Finding> look(Path state, Duration pause) throws Exception {
    return new StateCheck(WrittenConf.in(directory), state, pause).look();
  }

  private static void says(Verdict verdict, String found, List<Finding> findings) {
    assertTrue(
        findings.stream().anyMatch(one -> one.verdict() == verdict && one.found().contains(found)),
        findings::toString);
  }

  @ParameterizedTest
  @EnumSource(Release.class)
  void itsJobsAreCounted(Release release) throws Exception {
    String label = release.label();
    List<Finding> findings = look(FIXTURE.resolveSibling(label), Duration.ZERO);
    says(Verdict.GO, "is from Slurm " + label + "; unfinished jobs: ", findings);
    says(
        Verdict.NO_GO,
        "the state belongs to cluster state"
            + label.replace(".", "")
            + ", but slurm.conf names one",
        findings);
  }

  /** Told that the name is wrong, an administrator would correct it, and so unlock the state. */
  @ParameterizedTest
  @CsvSource({
    "one.runs-on-baton, Baton has taken over, baton status",
    "one.moves-to-baton|371, a takeover is in progress or was interrupted, baton takeover"
  })
  void theMarkOfATakeoverIsNoOtherCluster(String name, String found, String command)
      throws Exception {
    Path state = copy();
    Files.writeString(state.resolve("clustername"), name);
    List<Finding> findings = look(state, Duration.ZERO);
    says(Verdict.NO_GO, found, findings);
    assertEquals(1, findings.size(), findings::toString);
    assertTrue(findings.getFirst().remedy().contains(command), findings::toString);
  }

  @Test
  void aDirectoryWithoutStateCannotBeTaken() throws Exception {
    Path empty = Files.createDirectory(directory.resolve("empty"));
    List<Finding> findings = look(empty, Duration.ZERO);
    assertEquals(1, findings.size(), findings::toString);
    says(Verdict.NO_GO, empty + " has no state file of a release from 22.05 to 26.05", findings);
  }

  @Test
  void damageIsNamedByFileAndByte() throws Exception {
    Path state = copy();
    Path jobs = state.resolve("job_state");
    Files.write(jobs, Arrays.copyOf(Files.readAllBytes(jobs), 5_000));
    says(Verdict.NO_GO, "damaged: job_state at byte ", look(state, Duration.ZERO));
    says(Verdict.NO_GO, "damaged: job_state at byte ", look(state, Duration.ofMillis(1)));
  }

  /** slurmctld saves one file after the other: it may be about to write the missing one. */
  @Test
  void filesThatDoNotFitMayBeMendedByASlurmctldThatRuns() throws Exception {
    Path state = copy();
    Files.delete(state.resolve("job_state"));
    says(Verdict.NO_GO, "inconsistent state files: ", look(state, Duration.ZERO));
    says(Verdict.WARN, "inconsistent state files: ", look(state, Duration.ofMillis(1)));
  }
}
