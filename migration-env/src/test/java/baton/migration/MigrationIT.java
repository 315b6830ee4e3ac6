package baton.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.containers.DockerComposeContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** The trial in containers, as README.md tells it to people. */
final class MigrationIT {
  private static final File COMPOSE = new File("docker-compose.migration.yml");
  private static final String RUNNER = "test-runner";
  private static final String CONTROLLER = "baton-controller";
  private static final Duration UP_WITHIN = Duration.ofMinutes(10);

  /** Where a machine lets no Docker engine run, that is said, and the test counts as not run. */
  @BeforeAll
  static void startEngine() throws IOException, InterruptedException {
    String said = engine("start");
    Assumptions.assumeTrue(said.endsWith("ready"), said);
    engine("clean");
  }

  @AfterAll
  static void stopEngine() throws IOException, InterruptedException {
    engine("stop");
  }

  private static String engine(String verb) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("scripts/engine", verb)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor(10, TimeUnit.MINUTES);
    return said.strip();
  }

  @Test
  void theClusterMovesToBatonAndBack() throws IOException, InterruptedException {
    try (DockerComposeContainer<?> trial = new DockerComposeContainer<>("migration", COMPOSE)) {
      trial.withPull(false); // what it builds on is here
      trial.withBuild(true); // an image of an earlier run holds an earlier Baton
      trial.waitingFor(RUNNER, Wait.forHealthcheck().withStartupTimeout(UP_WITHIN));
      trial.start();
      ContainerState runner = trial.getContainerByServiceName(RUNNER).orElseThrow();
      ExecResult phases = runner.execInContainer("/scripts/test-migration.sh");
      System.out.println(phases.getStdout());
      assertEquals(0, phases.getExitCode(), () -> phases.getStdout() + phases.getStderr());
      assertKeyIsMungedsAlone(trial.getContainerByServiceName(CONTROLLER).orElseThrow());
    }
  }

  /** The controller runs programs of the site. Who has munge's key can act as any user. */
  private static void assertKeyIsMungedsAlone(ContainerState controller)
      throws IOException, InterruptedException {
    String owners =
        "for p in /proc/[0-9]*; do [ \"$(cat $p/comm)\" != java ] || stat -c %U $p/attr; done;"
            + " setpriv --reuid slurm --regid slurm --clear-groups"
            + " find /munge /var/lib/munge -name '*key' -readable";
    assertEquals("slurm\n", controller.execInContainer("sh", "-c", owners).getStdout());
  }
}
