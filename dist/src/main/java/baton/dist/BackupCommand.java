package baton.dist;

import baton.controller.access.RunningControllers;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.StateCodec;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.replication.group.FailureText;
import baton.controller.rules.EmulatedRelease;
import baton.controller.snapshot.BackupFile;
import baton.dist.console.ExitCode;
import baton.dist.console.Json;
import baton.dist.console.Progress;
import baton.importer.UnreadableContent;
import baton.shadow.takeover.ClusterContents;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton backup}. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Backs up a running cluster's state to a file, with all job scripts and environments.",
      "Use it with baton restore if all controllers are lost. The file contains everything that"
          + " users submitted, so keep it private."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong usage or configuration, 4 refused: these controllers"
          + " do not run the cluster."
    })
final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private GroupAccess access;

  @Parameters(paramLabel = "FILE", description = "The backup file. An existing file is replaced.")
  private Path file;

  @Override
  public Integer call() {
    PrintWriter err = spec.commandLine().getErr();
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      throw new ParameterException(
          spec.commandLine(), "no backup was made: there is no directory " + directory);
    }
    try (RunningControllers controllers =
        RunningControllers.open(access.addresses(), access.slurmConf().file())) {
      ClusterState state = controllers.state();
      if (!state.facts().ownership().runs()) {
        err.println(
            "no backup was made: these controllers do not run the cluster, so they have no jobs");
        return ExitCode.UNSAFE;
      }
      Set<BlobId> names = new TreeSet<>();
      new ReplicatedCluster().blobs(state).forEach(names::add);
      Counter counter = new Counter(names.size(), Progress.isTerminal() ? err : null);
      ClusterContents contents = new ClusterContents(controllers::blob);
      BackupFile.write(
          file.toAbsolutePath(),
          controllers.slurmVersion(EmulatedRelease.of(state.config())),
          out -> StateCodec.write(state, out),
          names,
          id -> counter.count(id, contents));
      counter.end();
      warn(err, state, counter.lost());
      report(state, names.size() - counter.lost().size());
      return ExitCode.DONE;
    } catch (StartRefused refused) {
      refused.lines().forEach(err::println);
      return ExitCode.USAGE;
    } catch (IOException e) {
      err.println("no backup was made: " + FailureText.of(e));
      return ExitCode.FAILED;
    } finally {
      err.flush();
    }
  }

  /** A job that the backup has without its script or environment cannot be started from it. */
  private static void warn(PrintWriter err, ClusterState state, Set<BlobId> lost) {
    if (lost.isEmpty()) {
      return;
    }
    for (Job job : state.jobs().values()) {
      if (lost.contains(job.request().script()) || lost.contains(job.request().environment())) {
        err.println(
            "job " + job.id() + " was backed up without its script or environment, which is lost");
      }
    }
  }

  private void report(ClusterState state, int contents) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    long bytes = Files.size(file);
    if (access.json()) {
      Json.print(
          out,
          json -> {
            json.writeStringProperty("file", file.toString());
            json.writeNumberProperty("jobs", state.jobs().size());
            json.writeNumberProperty("contents", contents);
            json.writeNumberProperty("bytes", bytes);
          });
    } else {
      out.printf(
          "%s: %d jobs, %d scripts and environments, %d KiB%n",
          file, state.jobs().size(), contents, (bytes + 1023) / 1024);
    }
    out.flush();
  }

  /** Tells on a terminal how far it is. For one thread. */
  private static final class Counter {
    private static final int STEP = 100;

    private final int all;
    private final PrintWriter terminal;
    private final Set<BlobId> lost = new HashSet<>();
    private int done;

    /**
     * @param terminal null for none
     */
    Counter(int all, PrintWriter terminal) {
      this.all = all;
      this.terminal = terminal;
    }

    Optional<byte[]> count(BlobId id, ClusterContents contents) throws IOException {
      Optional<byte[]> content;
      try {
        content = contents.read(id);
      } catch (UnreadableContent gone) {
        content = Optional.empty();
      }
      done++;
      if (content.isEmpty()) {
        lost.add(id);
      }
      if (terminal != null && done % STEP == 0) {
        terminal.printf("\r%d of %d scripts and environments\033[K", done, all);
        terminal.flush();
      }
      return content;
    }

    Set<BlobId> lost() {
      return lost;
    }

    void end() {
      if (terminal != null && done >= STEP) {
        terminal.print("\r\033[K");
        terminal.flush();
      }
    }
  }
}
