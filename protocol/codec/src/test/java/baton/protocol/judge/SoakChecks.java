package baton.protocol.judge;

import baton.protocol.judge.DrillFiles.ShownJob;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks of the soak, whose users run srun, salloc, steps and arrays with chosen exit codes. */
final class SoakChecks {
  private static final int MIN_COMMANDS = 51;

  /** What a client prints when the controller dies during its request. */
  private static final Pattern CUT_OFF =
      Pattern.compile(
          "Zero Bytes|[Cc]onnection|Unable to contact|[Cc]ommunication|Socket timed out"
              + "|Unexpected message|Unspecified error|Transport endpoint|missing socket");

  /** Such an allocation stays until its time limit, as with slurmctld (ADR 0031). */
  private static final Pattern ABANDONED =
      Pattern.compile("Unable to clean up job allocation (?:JobId=)?([0-9]+)");

  private final DrillFiles files;
  private final Scorecard card;
  private final Map<String, List<String>> tasksByKey;

  /** A line of results: KIND KEY TASKS EXPECTED-STATUS STATUS [JOB-ID JOB-EXIT-CODE]. */
  private record UserCommand(
      String kind, String key, int tasks, String expected, String status, String jobExitCode) {
    static UserCommand parse(String line) {
      String[] words = line.strip().split(" +", -1);
      return new UserCommand(
          words[0],
          words[1],
          Integer.parseInt(words[2]),
          words[3],
          words[4],
          words[words.length > 6 ? 6 : 3]);
    }

    boolean is(String... kinds) {
      return List.of(kinds).contains(kind);
    }
  }

  SoakChecks(DrillFiles files, Scorecard card) {
    this.files = files;
    this.card = card;
    this.tasksByKey =
        files.started().collect(Collectors.groupingBy(task -> task.replaceFirst("\\.[0-9]+$", "")));
  }

  void run() {
    Map<Boolean, List<UserCommand>> byResult =
        files.folder("results").values().stream()
            .flatMap(List::stream)
            .map(UserCommand::parse)
            .collect(Collectors.partitioningBy(this::isRight));
    List<UserCommand> right = byResult.get(true);
    List<UserCommand> others = byResult.get(false);
    card.atLeast(MIN_COMMANDS, "commands with the expected result", right.size());
    card.countEach("  ", right.stream().map(UserCommand::kind));
    card.countEach(
        "cut off by a controller's crash: ",
        others.stream().filter(this::isExcused).map(UserCommand::kind));
    card.none(
        "commands with a wrong result",
        others.stream()
            .filter(command -> !isExcused(command))
            .map(command -> command + " " + errors(command)));
    files.checkEachRanOnce(card);
    card.none(
        "steps with wrong output",
        right.stream()
            .filter(command -> command.is("srun", "step") && !hasRightOutput(command))
            .map(command -> command + " " + files.lines("out/" + command.key())));
    checkJobs(right);
  }

  private void checkJobs(List<UserCommand> right) {
    Map<String, ShownJob> jobs = new TreeMap<>();
    files.jobs().forEach(job -> jobs.put(job.field("JobId"), job));
    Set<String> abandoned =
        files.folder("err").entrySet().stream()
            .filter(file -> file.getKey().startsWith("salloc"))
            .flatMap(file -> ABANDONED.matcher(file.getValue().toString()).results())
            .map(match -> match.group(1))
            .collect(Collectors.toSet());
    Map<String, String> expected = expectedResults(right);
    expected.keySet().removeAll(abandoned);
    card.countEach("jobs that are ", jobs.values().stream().map(job -> job.field("JobState")));
    card.count(
        "jobs that were requeued",
        jobs.values().stream().filter(job -> !job.field("Restarts").equals("0")).count());
    card.count("sallocs that found no controller when they ended", abandoned.size());
    jobs.keySet().removeAll(abandoned);
    card.none(
        "jobs unknown to the controller",
        expected.keySet().stream().filter(id -> !jobs.containsKey(id)));
    card.none(
        "jobs whose result differs from their tasks'",
        expected.keySet().stream()
            .filter(id -> jobs.containsKey(id) && !jobs.get(id).result().equals(expected.get(id)))
            .map(id -> jobs.get(id).summary() + ", expected " + expected.get(id)));
    card.none(
        "jobs that neither completed nor failed",
        jobs.values().stream()
            .filter(job -> !job.field("JobState").matches("COMPLETED|FAILED"))
            .map(ShownJob::summary));
  }

  /** By job id, which the tasks themselves have recorded. */
  private Map<String, String> expectedResults(List<UserCommand> right) {
    Map<String, String> expected = new TreeMap<>();
    for (UserCommand command : right) {
      if (command.is("srun", "salloc", "batch", "array")) {
        String code = command.jobExitCode();
        String result = (code.equals("0") ? "COMPLETED " : "FAILED ") + code + ":0";
        // an salloc has no tasks, so its last step, c, names the job
        for (String task : tasks(command.key() + (command.is("salloc") ? ".c" : ""))) {
          expected.put(files.starts(task).get(0).split(" ", 2)[0], result);
        }
      }
    }
    return expected;
  }

  private boolean isRight(UserCommand command) {
    return command.expected().equals(command.status())
        && (command.is("salloc") || ranWhole(command));
  }

  /** A client that was cut off may fail if nothing ran; sbatch also if its whole job ran. */
  private boolean isExcused(UserCommand command) {
    boolean isHarmless =
        tasks(command.key()).isEmpty() || (command.is("batch", "array") && ranWhole(command));
    return isHarmless && !command.status().equals("0") && CUT_OFF.matcher(errors(command)).find();
  }

  private boolean ranWhole(UserCommand command) {
    List<String> tasks = tasks(command.key());
    return tasks.size() == command.tasks()
        && tasks.stream()
            .allMatch(task -> files.starts(task).size() == 1 && files.ends(task).size() == 1);
  }

  /** Two labelled lines from each task, and no other. */
  private boolean hasRightOutput(UserCommand command) {
    List<String> expected =
        IntStream.range(0, command.tasks())
            .mapToObj(rank -> rank + ": " + command.key())
            .flatMap(label -> Stream.of(label + " begins", label + " ends"))
            .sorted()
            .toList();
    return expected.equals(
        files.lines("out/" + command.key()).stream().map(String::strip).sorted().toList());
  }

  private List<String> tasks(String key) {
    return tasksByKey.getOrDefault(key, List.of());
  }

  private String errors(UserCommand command) {
    return files.lines("err/" + command.key()).toString();
  }
}
