package baton.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.containers.DockerComposeContainer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.utility.MountableFile;

/** The trial in containers, as README.md tells it to people. */
final class MigrationIT {
  private static final File COMPOSE = new File("docker-compose.migration.yml");
  private static final String RUNNER = "test-runner";
  private static final String CONTROLLER = "baton-controller";
  private static final Duration UP_WITHIN = Duration.ofMinutes(10);

  @BeforeAll
  static void startEngine() throws IOException, InterruptedException {
    Engine.start();
  }

  @AfterAll
  static void stopEngine() throws IOException, InterruptedException {
    Engine.stop();
  }

  @Test
  void theClusterMovesToBatonAndBack(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path config = copyOfConfig(directory);
    try (DockerComposeContainer<?> trial = new DockerComposeContainer<>("migration", COMPOSE)) {
      trial.withPull(false); // what it builds on is here
      trial.withEnv("TRIAL_CONFIG", config.toString());
      trial.waitingFor(RUNNER, Wait.forHealthcheck().withStartupTimeout(UP_WITHIN));
      trial.start();
      ContainerState runner = trial.getContainerByServiceName(RUNNER).orElseThrow();
      ExecResult phases = runner.execInContainer("/scripts/test-migration.sh");
      System.out.println(phases.getStdout());
      assertEquals(0, phases.getExitCode(), () -> phases.getStdout() + phases.getStderr());
      assertKeyIsMungedsAlone(trial.getContainerByServiceName(CONTROLLER).orElseThrow());
      assertPrometheusShowsTheController(runner);
      assertAnEditTakesEffect(config.resolve("slurm.conf"), runner);
    }
  }

  /** The profile monitoring, but on the trial's network alone: the host's port may be taken. */
  private static void assertPrometheusShowsTheController(ContainerState runner)
      throws IOException, InterruptedException {
    ImageFromDockerfile image =
        new ImageFromDockerfile().withFileFromPath(".", Path.of("prometheus"));
    try (GenericContainer<?> prometheus = new GenericContainer<>(image)) {
      prometheus.withNetworkMode("container:" + runner.getContainerId());
      prometheus.withCopyFileToContainer(MountableFile.forHostPath("config"), "/config");
      prometheus.waitingFor(Wait.forLogMessage(".*Server is ready.*", 1));
      prometheus.start();
      String page =
          "exec 3<>/dev/tcp/127.0.0.1/9090; printf 'GET /consoles/baton.html HTTP/1.0\\r\\n\\r\\n' >&3; tr -d ' \\n' <&3";
      String row = "<td>baton-controller:8080</td><td>yes</td><td>yes</td>(<td>[0-9][^<]*</td>){2}";
      ExecResult shown =
          runner.execInContainer(
              "bash",
              "-c",
              "for i in {1..120}; do (%s) | grep -E '%s' && exit; sleep 1; done; %1$s; exit 1"
                  .formatted(page, row));
      assertEquals(0, shown.getExitCode(), shown::getStdout);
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

  private static Path copyOfConfig(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("config"))) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file));
      }
    }
    return directory.resolve("config");
  }

  private static void assertAnEditTakesEffect(Path slurmConf, ContainerState runner)
      throws IOException, InterruptedException {
    runner.execInContainer("sbatch", "--hold", "--job-name=before", "--wrap=true");
    Files.writeString(slurmConf, "PartitionName=added Nodes=ALL\n", StandardOpenOption.APPEND);

    ExecResult shown =
        runner.execInContainer(
            "sh",
            "-c",
            "scontrol reconfigure && sinfo -h -p added -o %R && squeue -h -n before -o %j");

    assertEquals("added\nbefore\n", shown.getStdout(), shown::getStderr);
  }
}
