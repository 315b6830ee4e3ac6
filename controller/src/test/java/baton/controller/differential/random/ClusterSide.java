package baton.controller.differential.random;

import baton.controller.differential.Mask;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A test cluster of real daemons, run by bin/comparison/side. Sessions of one site share it. */
final class ClusterSide implements Side, AutoCloseable {
  private static final Pattern ACCEPTED =
      Pattern.compile("(?:batch job |Granted job allocation |^(?=\\d+[;\n]))(\\d+)");

  /** Such errors would agree on two broken sides, and would look like chance on slurmctld's. */
  private static final Pattern NO_ANSWER =
      Pattern.compile(
          "(?m)^sh: .*: (not found|Syntax error|Bad substitution)|Unable to contact slurm controller"
              + "|Socket timed out on send/recv|Munge encode failed");

  private static final Pattern TRANSIENT_REFUSAL =
      Pattern.compile(
          "Resource temporarily unavailable|Interrupted system call|DB index is being set");

  /** Ends a script and its children after 400 seconds, or when this process is killed. */
  private static final List<String> SCRIPT_LAUNCHER =
      List.of("setpriv", "--pdeathsig=TERM", "timeout", "--verbose", "--kill-after=10", "400");

  private static final int RETRIES = 10;

  /** If all lanes start at once, slurmdbd cannot create its tables before controllers give up. */
  private static final Semaphore STARTS =
      new Semaphore(3 * Runtime.getRuntime().availableProcessors(), true);

  private final Options options;
  private final String name;
  private final String controller;
  private final Path directory;
  private final Map<String, UserShell> shells = new HashMap<>();
  private final Map<String, String> jobIds = new LinkedHashMap<>();
  private final List<String> changes = new ArrayList<>();
  private Optional<List<String>> runningSite = Optional.empty();

  /**
   * @param controller {@code slurmctld}, or the path of a baton command
   */
  ClusterSide(Options options, String name, String controller) {
    this.options = options;
    this.name = name;
    this.controller = controller;
    this.directory = options.clusters().resolve(name);
  }

  @Override
  public void prepare(Session session) throws IOException {
    jobIds.clear();
    if (runningSite.equals(Optional.of(session.site()))
        && !hasLostSpecializedCores(options.release(), session.site(), changes)) {
      try {
        script(changes, "reset", name);
      } catch (IOException e) {
        throw new ResetException(e);
      }
    } else {
      close();
      String owner = Long.toString(ProcessHandle.current().pid());
      STARTS.acquireUninterruptibly();
      try {
        script(withLongJobIds(session.site()), "start", name, options.release(), controller, owner);
      } finally {
        STARTS.release();
      }
      if (session.hasAccounting()) {
        List<String> output = run(Session.CREATE_ACCOUNTS);
        if (!output.contains(Player.SUCCESS)) {
          throw new IOException("cannot create the accounts of " + name + ": " + output);
        }
      }
      runningSite = Optional.of(session.site());
    }
    changes.clear();
    transcribe("# new session");
  }

  /** No reset brings back the CoreSpecCount that slurmctld 22.05 forgets in a restart. */
  static boolean hasLostSpecializedCores(String release, List<String> site, List<String> changes) {
    return release.equals("22.05")
        && changes.contains("event restart controller")
        && site.stream().anyMatch(line -> line.contains("CoreSpecCount="));
  }

  /** Sessions share a cluster, so the cause of a finding may lie in an earlier one. */
  private void transcribe(String text) throws IOException {
    Files.writeString(
        directory.resolve("log/transcript.log"),
        "[" + Instant.now().truncatedTo(ChronoUnit.MILLIS) + "] " + text + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** Masks know only these ids, and bin/comparison/side takes them as a sign to add programs. */
  private static List<String> withLongJobIds(List<String> site) {
    return site.stream().anyMatch(line -> line.startsWith("conf FirstJobId="))
        ? site
        : Stream.concat(Stream.of("conf FirstJobId=700001"), site.stream()).toList();
  }

  @Override
  public void checkHealth() throws IOException {
    script(List.of(), "check", name);
  }

  @Override
  public List<String> run(Step step) throws IOException {
    if (!step.isQuery()) {
      changes.add(step.text());
    }
    transcribe(step.text());
    if (step.isEvent()) {
      script(List.of(), "event", name, step.command());
      return List.of(Player.SUCCESS);
    }
    UserShell.Output output = runClient(step);
    transcribe(("exit code " + output.status() + "\n" + output.out() + output.err()).strip());
    if (gotNoAnswer(step, output)) {
      checkHealth(); // Its message names a daemon that has crashed.
      throw new IOException(name + ": " + step.text() + ": " + errorsOf(step, output).strip());
    }
    if (output.status() == 0 && step.label().isPresent()) {
      jobIds.put(step.label().get(), submittedJobId(step, output.out() + output.err()));
    }
    List<String> lines = Mask.withLabels(jobIds).lines(output.out(), output.err(), output.status());
    // scancel asks for each job in its own thread.
    return step.program().equals("scancel") ? lines.stream().sorted().toList() : lines;
  }

  static boolean gotNoAnswer(Step step, UserShell.Output output) {
    return NO_ANSWER.matcher(errorsOf(step, output)).find();
  }

  /** A named salloc or srun redirects its errors. Other output may be a job's old messages. */
  private static String errorsOf(Step step, UserShell.Output output) {
    return step.label().isPresent() ? output.out() + output.err() : output.err();
  }

  /** Without its id, a job would count as refused, and its states would never be compared. */
  static String submittedJobId(Step step, String output) throws IOException {
    Matcher accepted = ACCEPTED.matcher(output);
    if (!accepted.find()) {
      throw new IOException(
          step.text() + ": succeeded without a job id; let it print one, or remove the job's name");
    }
    return accepted.group(1);
  }

  @Override
  public Set<String> jobs() {
    return jobIds.keySet();
  }

  @Override
  public String release() {
    return options.release();
  }

  private UserShell.Output runClient(Step step) throws IOException {
    // With two ids that do not exist, squeue treats even an empty list as a filter.
    String all =
        Stream.concat(Stream.of("1,2"), jobIds.values().stream()).collect(Collectors.joining(","));
    String command = step.command().replace("{JOBS}", all);
    for (String label : step.jobs()) {
      command = command.replace("{" + label + "}", jobIds.get(label));
    }
    UserShell shell = shell(step.user());
    UserShell.Output output = shell.run(command);
    for (int i = 0; i < RETRIES && asksForRetry(step, output); i++) {
      output = shell.run("sleep " + i / 5.0 + "; " + command);
    }
    return output;
  }

  /**
   * slurmctld refuses some updates for a moment: 22.05 until slurmdbd has the job, and 24.11 and
   * later because of a stale errno. Baton gets no second chance.
   */
  private boolean asksForRetry(Step step, UserShell.Output output) {
    return controller.equals("slurmctld")
        && step.program().equals("scontrol")
        && TRANSIENT_REFUSAL.matcher(output.err()).find();
  }

  private UserShell shell(String user) throws IOException {
    if (!shells.containsKey(user)) {
      String cluster = options.top().resolve("bin/lib/cluster").toString();
      List<String> launcher = List.of(cluster, "client", name, options.release(), user, "sh");
      shells.put(user, new UserShell(launcher, directory.resolve("out").resolve(user)));
    }
    return shells.get(user);
  }

  private void script(List<String> input, String... arguments) throws IOException {
    String side = options.top().resolve("bin/comparison/side").toString();
    List<String> command = new ArrayList<>(SCRIPT_LAUNCHER);
    command.add(side);
    command.addAll(List.of(arguments));
    // Not a pipe: the daemons that the script starts would keep it open.
    Path log = Files.createTempFile("side", ".log");
    try (InputStream output = Files.newInputStream(log)) {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      // At once, so that a killed run does not leave it behind.
      Files.delete(log);
      try (Writer writer = process.outputWriter(StandardCharsets.UTF_8)) {
        for (String line : input) {
          writer.write(line + "\n");
        }
      }
      if (process.onExit().join().exitValue() != 0) {
        runningSite = Optional.empty();
        String message = new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        throw new IOException(String.join(" ", arguments) + ": " + message);
      }
    } finally {
      Files.deleteIfExists(log);
    }
  }

  /** Copies the transcript and the daemons' logs, which {@link #close} deletes. */
  void copyLogs(Path target) throws IOException {
    Path logs = directory.resolve("log");
    if (!Files.isDirectory(logs)) {
      return;
    }
    Files.createDirectories(target);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(logs, "*.{log,out,before}")) {
      for (Path file : files) {
        Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** Destroys the cluster. The next session gets a new one. */
  @Override
  public void close() throws IOException {
    shells.values().forEach(UserShell::close);
    shells.clear();
    runningSite = Optional.empty();
    script(List.of(), "stop", name);
  }
}
