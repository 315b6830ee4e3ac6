package baton.dist.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A cluster of {@code bin/lib/cluster}: Baton, munged, one slurmd, and the users alice and bob. */
final class TestCluster {
  private static final Path TOP = Path.of("").toAbsolutePath().getParent();
  static final String BATON = TOP.resolve("bin/baton").toString();
  private static final String RELEASE = "22.05";

  private final long owner = ProcessHandle.current().pid();
  private final String name = "page" + owner;
  private final Path scratch;
  private final Path directory;

  TestCluster(Path scratch) throws IOException, InterruptedException {
    this.scratch = scratch;
    run("create", "--nodes", "1", "--cpus", "4", "--owner", "" + owner, "--set", "DefMemPerCPU=50");
    directory = Path.of(run("dir"));
    startController();
    run("start", "n1", RELEASE);
    run("await", "300");
  }

  String name() {
    return name;
  }

  /** A file that jobs can read. */
  Path file(String file) {
    return directory.resolve("out").resolve(file);
  }

  void startController() throws IOException, InterruptedException {
    String conf = directory.resolve("conf/slurm.conf").toString();
    String data = directory.resolve("baton").toString();
    run("start", "controller", "--", BATON, "controller", "--slurm-conf", conf, "--data", data);
  }

  void killController() throws IOException, InterruptedException {
    run("kill", "controller");
  }

  /** Runs a program on the login node, and returns its output. */
  String as(String user, String... words) throws IOException, InterruptedException {
    return run("client", joined(List.of(RELEASE, user), words).toArray(String[]::new));
  }

  /** Returns the job's id. */
  String submit(String user, String... options) throws IOException, InterruptedException {
    return as(user, joined(List.of("sbatch", "--parsable"), options).toArray(String[]::new));
  }

  void destroy() throws IOException, InterruptedException {
    run("destroy");
  }

  private String run(String command, String... words) throws IOException, InterruptedException {
    Path output = scratch.resolve("output");
    Path errors = scratch.resolve("errors");
    List<String> line =
        joined(List.of(TOP.resolve("bin/lib/cluster").toString(), command, name), words);
    Process process =
        new ProcessBuilder(line)
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    assertTrue(process.waitFor(10, TimeUnit.MINUTES), line + " did not end");
    assertEquals(0, process.exitValue(), line + ": " + Files.readString(errors));
    return Files.readString(output).strip();
  }

  private static List<String> joined(List<String> first, String... rest) {
    return Stream.concat(first.stream(), Stream.of(rest)).toList();
  }
}
