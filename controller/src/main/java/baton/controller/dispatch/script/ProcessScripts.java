package baton.controller.dispatch.script;

import baton.controller.process.ProcessStarter;
import baton.controller.process.ProcessTree;
import baton.controller.process.StartObstacle;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs programs as the controller's user, with no input and discarded output. Two variables are set
 * locally: an empty SLURM_CONF names this host's slurm.conf, and SLURM_RESUME_FILE names a file
 * with the given text.
 */
public final class ProcessScripts implements ScriptRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessScripts.class);
  private static final File NOTHING = new File("/dev/null");

  private static final String CONF = "SLURM_CONF";
  private static final String RESUME_FILE = "SLURM_RESUME_FILE";

  private final Executor threads;
  private final Path slurmConf;
  private final ProcessStarter starter;

  /**
   * @param threads each program occupies one while it runs
   * @param slurmConf this host's slurm.conf
   */
  public ProcessScripts(Executor threads, Path slurmConf, ProcessStarter starter) {
    this.threads = threads;
    this.slurmConf = slurmConf;
    this.starter = starter;
  }

  @Override
  public Script run(
      List<String> command, List<String> environment, Duration limit, Consumer<Boolean> told) {
    Running running = new Running(command, environment, limit, told);
    try {
      threads.execute(running);
    } catch (RejectedExecutionException stopping) {
      told.accept(false);
    }
    return running;
  }

  /** One program, waited for on a thread of its own. */
  private final class Running implements Runnable, Script {
    private final List<String> command;
    private final List<String> environment;
    private final Duration limit;
    private final Consumer<Boolean> told;
    private volatile IOException startFailure;

    // guarded by this
    private Process process;
    private boolean killed;
    private Path resumeFile;

    Running(
        List<String> command, List<String> environment, Duration limit, Consumer<Boolean> told) {
      this.command = command;
      this.environment = environment;
      this.limit = limit;
      this.told = told;
    }

    @Override
    public void run() {
      boolean well = false;
      try {
        ProcessBuilder builder = new ProcessBuilder(command);
        Process started = start(builder);
        well = started != null && endsWell(started, builder);
      } catch (IOException cannotStart) {
        startFailure = cannotStart;
        LOG.error("{}: {}", command.get(0), cannotStart.getMessage());
      } catch (RuntimeException unexpected) {
        LOG.error("cannot start or wait for {}", command.get(0), unexpected);
        kill();
      } catch (InterruptedException stopping) {
        kill();
        Thread.currentThread().interrupt();
      } finally {
        forgetFile();
        told.accept(well);
      }
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException {
      if (killed) {
        return null;
      }
      Map<String, String> variables = builder.environment();
      variables.clear();
      for (String variable : environment) {
        // A job's text must not keep the program from starting. For slurmctld, it ends at a NUL.
        String[] parts = variable.split("\0", 2)[0].split("=", 2);
        if (parts.length == 2) {
          variables.put(parts[0], parts[1]);
        }
      }
      variables.computeIfPresent(
          CONF, (name, path) -> path.isEmpty() ? slurmConf.toString() : path);
      if (variables.containsKey(RESUME_FILE)) {
        resumeFile = Files.createTempFile("baton-resume-", ".json");
        // writeString would refuse a job's bytes that are not UTF-8
        Files.write(resumeFile, variables.get(RESUME_FILE).getBytes(StandardCharsets.UTF_8));
        variables.put(RESUME_FILE, resumeFile.toString());
      }
      builder.redirectInput(NOTHING).redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      process = starter.start(builder);
      return process;
    }

    private synchronized void forgetFile() {
      try {
        if (resumeFile != null) {
          Files.deleteIfExists(resumeFile);
        }
      } catch (IOException stays) {
        LOG.warn("{}: {}", resumeFile, stays.getMessage());
      }
    }

    private boolean endsWell(Process started, ProcessBuilder builder)
        throws IOException, InterruptedException {
      if (limit == null) {
        started.waitFor();
      } else if (!started.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.error("{} ran for more than {} s and was killed", command.get(0), limit.toSeconds());
        kill();
        return false;
      }
      if (started.exitValue() != 0) {
        Optional<String> obstacle = StartObstacle.of(command.get(0), builder, started.exitValue());
        if (obstacle.isPresent()) {
          throw new IOException(obstacle.get());
        }
        LOG.error("{} exited with code {}", command.get(0), started.exitValue());
      }
      return started.exitValue() == 0;
    }

    @Override
    public Optional<IOException> startFailure() {
      return Optional.ofNullable(startFailure);
    }

    @Override
    public synchronized void kill() {
      killed = true;
      if (process != null) {
        ProcessTree.kill(process);
      }
    }
  }
}
