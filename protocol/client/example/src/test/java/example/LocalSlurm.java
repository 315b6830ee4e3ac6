package example;

import baton.client.Job;
import baton.client.Slurm;
import baton.client.SlurmException;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a test class a real Slurm of one node: the installed munged, slurmctld and slurmd, run as
 * the current user with a key and ports of their own.
 */
public final class LocalSlurm implements BeforeAllCallback, AfterAllCallback {
  private static final String CONF =
      """
      ClusterName=test
      SlurmctldHost=localhost(127.0.0.1)
      SlurmctldPort=%2$d
      SlurmdPort=%3$d
      SlurmUser=%4$s
      SlurmdUser=%4$s
      AuthInfo=socket=%1$s/munge.socket
      StateSaveLocation=%1$s/state
      SlurmdSpoolDir=%1$s/spool
      SlurmctldPidFile=%1$s/slurmctld.pid
      SlurmdPidFile=%1$s/slurmd.pid
      ProctrackType=proctrack/linuxproc
      SelectType=select/cons_tres
      SelectTypeParameters=CR_Core
      SchedulerParameters=batch_sched_delay=0,sched_interval=1
      SlurmdParameters=config_overrides
      MailProg=/bin/true
      NodeName=node NodeAddr=127.0.0.1 CPUs=4 RealMemory=4000
      PartitionName=main Nodes=node Default=YES
      """;

  private final List<Process> daemons = new ArrayList<>();
  private ExtensionContext owner;
  private Path directory;
  private Slurm slurm;

  public Slurm slurm() {
    return slurm;
  }

  /** For the jobs' files. It is deleted after the tests. */
  public Path directory() {
    return directory;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    // JUnit calls this again for each @Nested class, which shares the cluster of its outer class.
    if (owner != null) {
      return;
    }
    owner = context;
    directory = Files.createTempDirectory("slurm");
    byte[] key = new byte[128];
    new SecureRandom().nextBytes(key);
    Files.setPosixFilePermissions(
        Files.write(file("munge.key"), key), PosixFilePermissions.fromString("r--------"));
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket other = new ServerSocket(0)) {
      String user = System.getProperty("user.name");
      Files.writeString(
          file("slurm.conf"),
          CONF.formatted(directory, one.getLocalPort(), other.getLocalPort(), user));
    }
    start(
        "munged",
        "--foreground",
        "--force",
        "--key-file=" + file("munge.key"),
        "--socket=" + file("munge.socket"),
        "--pid-file=" + file("munged.pid"),
        "--seed-file=" + file("munged.seed"));
    while (!Files.exists(file("munge.socket")) && daemons.get(0).isAlive()) {
      Thread.sleep(20);
    }
    start("slurmctld", "-D");
    start("slurmd", "-D", "-N", "node");
    try {
      slurm = Slurm.connect(file("slurm.conf"));
    } catch (SlurmException failure) {
      throw new IllegalStateException(Files.readString(file("daemons.log")), failure);
    }
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void start(String... command) throws IOException {
    Path inSbin = Path.of("/usr/sbin", command[0]);
    command[0] = Files.isExecutable(inSbin) ? inSbin.toString() : command[0];
    ProcessBuilder daemon =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(file("daemons.log").toFile()));
    daemon.environment().put("SLURM_CONF", file("slurm.conf").toString());
    daemons.add(daemon.start());
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    if (!context.equals(owner)) {
      return;
    }
    try (Slurm cluster = slurm) {
      // A job's processes would outlive slurmd.
      for (Job job : cluster == null ? List.<Job>of() : cluster.jobs()) {
        cluster.cancel(job.id());
        cluster.await(job.id(), Duration.ofMinutes(1));
      }
    } finally {
      for (Process daemon : daemons) {
        daemon.descendants().forEach(ProcessHandle::destroyForcibly);
        daemon.destroyForcibly().waitFor();
      }
      daemons.clear();
      slurm = null;
      owner = null;
      try (Stream<Path> files = Files.walk(directory)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
  }
}
