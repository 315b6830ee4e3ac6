package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing is taken over without what cannot be read of it: slurmctld keeps the cluster. */
@Execution(ExecutionMode.CONCURRENT)
final class DamagedTakeoverTest {
  private static final String JOBS = "job_state";

  @TempDir Path directory;

  private PlayedSite site;

  @BeforeEach
  void begin() throws Exception {
    site = new PlayedSite(directory);
  }

  @AfterEach
  void end() throws IOException {
    site.close();
  }

  private void takeOver() throws Exception {
    new Takeover(site.move()).run(false);
  }

  private void cut(String file) throws IOException {
    Path path = site.state.resolve(file);
    byte[] whole = Files.readAllBytes(path);
    Files.write(path, Arrays.copyOf(whole, whole.length - 20));
  }

  private void staysWithSlurmctld() throws IOException {
    assertTrue(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
    assertEquals(0, site.controllers.state().jobs().size());
    assertEquals(Optional.empty(), site.mark());
  }

  /** Refused, and slurmctld was not asked to end. */
  private void refuses(String place) throws IOException {
    site.stop = "touch '" + directory.resolve("stopped") + "'; " + site.stop;
    String refusal = assertThrows(MigrationRefused.class, this::takeOver).getMessage();
    assertTrue(refusal.startsWith(site.state + " cannot be taken over: " + place), refusal);
    assertFalse(Files.exists(directory.resolve("stopped")));
    staysWithSlurmctld();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        JOBS,
        "node_state",
        "part_state",
        "resv_state",
        "trigger_state",
        "assoc_mgr_state"
      })
  void aFileThatIsCutOff(String file) throws IOException {
    cut(file);
    refuses(file + " at byte ");
  }

  @Test
  void anEmptyFile() throws IOException {
    Files.write(site.state.resolve(JOBS), new byte[0]);
    refuses("job_state at byte 0: ");
  }

  @Test
  void aFileOfWhichOnlyTheLastGenerationIsThere() throws IOException {
    Files.move(site.state.resolve(JOBS), site.state.resolve("job_state.old"));
    refuses("job_state: is missing; job_state.old is read instead");
  }

  @Test
  void noFileAtAll() throws IOException {
    Files.delete(site.state.resolve(JOBS));
    refuses("job_state: is missing, and there are scripts of jobs");
  }

  @Test
  void aDryRunTellsIt() throws IOException {
    cut(JOBS);
    String refusal =
        assertThrows(MigrationRefused.class, () -> new Takeover(site.move()).run(true))
            .getMessage();
    assertTrue(refusal.contains("job_state at byte "), refusal);
    staysWithSlurmctld();
  }

  /** It shows only when slurmctld has ended: what it saved last is not whole. */
  @Test
  void slurmctldRunsAgainIfItEndedSo() throws IOException {
    site.stop = "truncate -s -20 '" + site.state.resolve(JOBS) + "'; " + site.stop;
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    String begins = "the cluster stayed with slurmctld, which runs again: job_state at byte ";
    assertTrue(failure.startsWith(begins), failure);
    staysWithSlurmctld();
  }

  /** A real one does not start on such a file. */
  @Test
  void itIsSaidWhatToDoIfSlurmctldDoesNotStart() throws IOException {
    site.stop = "truncate -s -20 '" + site.state.resolve(JOBS) + "'; " + site.stop;
    site.start = "exit 1";
    String failure = assertThrows(IOException.class, this::takeOver).getMessage();
    assertTrue(
        failure.startsWith("No controller is running this cluster: job_state at byte "), failure);
    assertTrue(failure.contains("replace the file with its previous version (.old)"), failure);
    assertFalse(site.isRunning());
    assertEquals(Ownership.STANDBY, site.ownership());
    assertEquals(Optional.empty(), site.mark());
  }

  @Test
  void anEmptyFileThatNoJobNeeds() throws Exception {
    Path file = Files.createFile(site.state.resolve("of_the_site"));
    takeOver();
    assertEquals(Ownership.ACTIVE, site.ownership());
    new Handback(site.move()).run(false);
    assertEquals(0, Files.size(file));
  }

  /** What only accounting wants is told, and goes along as it is. */
  @Test
  void whatCostsNothingIsANote() throws Exception {
    cut("qos_usage");
    takeOver();
    assertEquals(Ownership.ACTIVE, site.ownership());
    assertTrue(
        site.said().contains("damaged, but no job needs it:\n  qos_usage at byte "), site::said);
  }
}
