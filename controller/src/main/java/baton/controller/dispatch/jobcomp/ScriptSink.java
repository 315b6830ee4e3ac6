package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.JobCompEnvironment;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.Setting;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.regex.Pattern;

/**
 * jobcomp/script: runs the site's program once for each record. As with slurmctld, a run that fails
 * is not repeated. One that a failover interrupts is, because nobody knows how far it came.
 */
final class ScriptSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS = List.of(JobCompSettings.LOCATION);

  /** slurmctld has no limit, and one program that hangs stops its records for good. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** How JDKs word E2BIG, the only failure to start that is the record's own fault. */
  private static final Pattern TOO_LARGE = Pattern.compile("error(=|: )7\\b");

  private final Path program;
  private final ScriptRunner runner;
  private final Release release;

  ScriptSink(Path program, ScriptRunner runner, Release release) {
    this.program = program;
    this.runner = runner;
    this.release = release;
  }

  /** A program that is missing on this controller must not use up the records. */
  @Override
  public void open() throws IOException {
    if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
      throw new IOException("JobCompLoc " + program + " is not an executable file");
    }
  }

  @Override
  public int batchSize() {
    return 1;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead)
      throws IOException, InterruptedException {
    open();
    List<String> environment = new ArrayList<>(JobCompEnvironment.of(records.get(0), release));
    environment.add("PATH=/usr/bin:/bin:/usr/sbin:/sbin");
    Optional.ofNullable(System.getenv("TZ")).ifPresent(zone -> environment.add("TZ=" + zone));
    lead.require();
    BlockingQueue<Boolean> ended = new ArrayBlockingQueue<>(1);
    ScriptRunner.Script run =
        runner.run(List.of(program.toAbsolutePath().toString()), environment, LIMIT, ended::add);
    if (ended.take()) {
      return 0;
    }
    // a host that cannot fork, or lacks an interpreter or a library, must not use up the records
    // either
    IOException unstarted = run.startFailure().orElse(null);
    if (unstarted != null && !TOO_LARGE.matcher(String.valueOf(unstarted.getMessage())).find()) {
      throw unstarted;
    }
    return 1;
  }
}
