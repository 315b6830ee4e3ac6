package baton.controller.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces what differs between two runs of the same session by nature: times, loads, process ids,
 * the machine's kernel, the cluster's own name, and job ids, which become the rank of their
 * submission.
 *
 * <p>Everything else stays, so that columns keep their widths and limits their values. Time limits
 * of a session are five minutes or more; what is shorter counts as time that has passed.
 */
public final class Mask {
  private record Rule(Pattern pattern, String replacement) {}

  private static final Rule ELAPSED = rule("(?<!ExitCode=)\\b[0-4]:\\d\\d\\b", "0:SS");

  private static final List<Rule> RULES =
      List.of(
          rule("\\bdiffer[ea]\\d{3,8}\\b", "CLUSTER"),
          rule("\\b20[2-4]\\d-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\b", "TIME"),
          // A limit just below the number for UNLIMITED ends 8,000 years after the job's start. The
          // year stays, so that such an end differs from an ordinary one.
          rule("(?<=\\b10\\d{3}-)\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\b", "TIME"),
          // Alone when a session cut the time off: what is recorded is of another day.
          rule("\\b20[2-4]\\d-\\d\\d-\\d\\d\\b", "DAY"),
          // A session id, cut at its column's width or filled up to it; 0 where the tests' own
          // session
          // began outside the container that they run in.
          rule("\\b(\\d{4}|\\d{3} |\\d{2} {2}|\\d {3})(?=N/A)", "SID."),
          // From 26.05 slurmstepd tells milliseconds.
          rule("(?<=\\[TIME)\\.\\d{3}(?=\\])", ""),
          rule("\\b[A-Z][a-z]{2} [A-Z][a-z]{2} [ \\d]\\d \\d\\d:\\d\\d:\\d\\d 20\\d\\d\\b", "DATE"),
          rule("\\b1[6-9]\\d{8}\\b", "EPOCH"),
          rule("(?<=RunTime=)\\S+", "PASSED"),
          ELAPSED,
          // A job that expands another has what is left of the other's hour.
          rule("(?<=TimeLimit=)00:5[5-9]:00", "00:5M:00"),
          // Set when a scheduler first looks at the job, sooner or later.
          rule("(?<=AccrueTime=)\\S+", "TIME"),
          rule("(?<=\"accrue_time\": )\\d+", "EPOCH"),
          rule("(\"accrue_time\": \\{[^}]*\"number\": )\\w+", "$1EPOCH"),
          // What running jobs may use yet is less each second: the first two digits stay.
          rule("(TRESRunMins\\w*=|\\G(?!\\A)(?=\\),))(\\S*?\\(\\d\\d)\\d+", "$1$2.."),
          // Which of its two schedulers came first is chance.
          rule("(?<=Scheduler=)(Main|Backfill)\\b(:\\*)?", "ANY"),
          rule("\\bSched(Main|Backfill|Submit),", ""),
          rule("(?<=SecsPreSuspend=)[1-9]\\d*", "N"),
          rule("(?<=CPULoad=)[\\d.]+", "LOAD"),
          rule("(?<=FreeMem=)\\d+", "MIB"),
          rule("(?<=\"(cpu_load|free_memory|free_mem)\": )\\d+", "LOAD"),
          rule("(\"free_mem\": \\{[^}]*\"number\": )\\d+", "$1LOAD"),
          rule("(?<=\"(load|free)\": \\{)[^{}]*(\\{[^{}]*\\}[^{}]*)*", " LOAD "),
          rule(",\\s*\"(BACKFILL|SCHEDULING)_ATTEMPTED\"", ""),
          rule("(\"last_backfill\": \\{[^}]*\"number\": )\\d+", "$1EPOCH"),
          // Of a held job it is gone when a scheduler first looks at it.
          rule("\"DEPENDENT\",\\s*", ""),
          rule("(?<=SLUID=|\"sluid\": \")s\\w+", "SLUID"),
          rule("(?<=SrunHost:Pid=)(\\S+):\\d+", "$1:PID"),
          rule("(?<=AllocNode:Sid=)(\\S+):\\d+", "$1:PID"),
          // Told by a plugin of slurmctld that loads only where libpmix is installed.
          rule("MPI Plugins Configuration:\\n(.+\\n)*\\n?", ""),
          // Behind jobs without a time limit, slurmctld predicts a start millennia away.
          rule("(?<= to start at )\\d{4,}-\\S+", "TIME"),
          // slurmdbd closes the connection after a refusal. sacctmgr may send DBD_FINI before it
          // notices that.
          rule("(?<=Access/permission denied\\n)sacctmgr: error: Getting .*: DBD_FINI\\n", ""),
          // Without slurmdbd, --json of 23.02 names addresses in the client's memory.
          rule("(?<=function |for parser )0x\\p{XDigit}{8,}", "ADDRESS"),
          // slurmrestd 24.05 names the inode of its connection.
          rule("(?<=->socket:\\[)\\d+", "INODE"),
          // slurmctld uses up an id for a job that is only tried out.
          rule("(?<=sbatch: Job )\\d+(?= to start at)", "TRIED"),
          rule("(?<=NEXT_JOB_ID)( +=) \\d+", "$1 ID"));

  /** For slurmrestd's answers, which programs/rest prints as one {@code .path = value} a line. */
  private static final List<Rule> REST_RULES =
      List.of(
          // The machine's load and free memory. Nodes that have not reported any keep their value.
          rule("(\\.(cpu_load|free_memory|free_mem\\.number) = )\\d{1,7}\\b", "$1LOAD"),
          // The duration of a ping.
          rule("(?<=\\.latency = )\\d+", "N"),
          // The connection's port or file descriptor.
          rule("(?<=fd:)\\d+|(?<=(localhost|127\\.0\\.0\\.1)\\]?:)\\d{5}", "N"),
          // Random.
          rule("(\\.sluid = \")s\\w+", "$1SLUID"),
          // Set when a scheduler first looks at the job, or first runs, sooner or later.
          rule("(\\.(accrue_time|last_backfill)(\\.number)? = )\\w+", "$1EPOCH"),
          rule("(?m)^.*\\.flags\\[\\] = \"(BACKFILL|SCHEDULING)_ATTEMPTED\"\\n", ""),
          // Of a held job it is gone when a scheduler first looks at it.
          rule("(?m)^.*\\.flags\\[\\] = \"DEPENDENT\"\\n", ""),
          // What backfill plans for a node comes and goes.
          rule("(?m)^.*\\.state\\[\\] = \"PLANNED\"\\n", ""),
          // A checksum of slurm.conf, which has the cluster's own name.
          rule("(?<=\\.HashValue = )\\w+", "HASH"),
          // These count the player's own polls.
          rule("(?m)^\\.statistics\\.(rpcs_by_|pending_rpcs).*\\n", ""),
          // Threads, queues, cycles and their durations, and counts sampled every 30 seconds. The
          // totals of submitted, started and ended jobs stay.
          rule(
              "(?m)^(\\.statistics\\.(?!jobs_(submitted|started|completed|canceled|failed))\\S+ = ).*",
              "$1N"));

  /**
   * Alone or with the index of a task: 7001, 7001_3, 7001_[4-6]. Random sessions start at 700001.
   */
  private static final Pattern JOB_ID =
      Pattern.compile("(?<![A-Za-z0-9])7(\\d{3}|0\\d{4})(?![A-Za-z0-9])");

  /** Leaves four-digit numbers alone, such as priorities. */
  private static final Pattern LONG_JOB_ID =
      Pattern.compile("(?<![A-Za-z0-9])70\\d{4}(?![A-Za-z0-9])");

  private final Map<String, String> namesById = new HashMap<>();
  private final List<Rule> rules;
  private final Pattern jobId;
  private final String kernel;

  /**
   * @param jobIds of this run, in the order in which the jobs were submitted
   * @param kernel of the machine, as slurmd tells it; empty if it is masked already
   */
  Mask(List<String> jobIds, String kernel) {
    this(RULES, JOB_ID, kernel);
    for (int i = 0; i < jobIds.size(); i++) {
      // Four characters, as the id itself.
      namesById.putIfAbsent(jobIds.get(i), String.format("j#%02d", i + 1));
    }
  }

  private Mask(List<Rule> rules, Pattern jobId, String kernel) {
    this.rules = rules;
    this.jobId = jobId;
    this.kernel = kernel;
  }

  /**
   * For random sessions: writes job ids as {@code {label}}. These sessions print no elapsed times,
   * so an exit code such as 0:15 stays.
   */
  public static Mask withLabels(Map<String, String> idsByLabel) {
    Mask mask =
        new Mask(RULES.stream().filter(rule -> !rule.equals(ELAPSED)).toList(), LONG_JOB_ID, "");
    idsByLabel.forEach((label, id) -> mask.namesById.put(id, "{" + label + "}"));
    return mask;
  }

  /** Masks a command's result: standard output, then standard error, then the exit code. */
  public List<String> lines(String out, String err, int status) {
    List<String> lines = new ArrayList<>(apply(out).lines().toList());
    apply(err).lines().forEach(line -> lines.add("stderr: " + line));
    lines.add("exit code " + status);
    return List.copyOf(lines);
  }

  private static Rule rule(String pattern, String replacement) {
    return new Rule(Pattern.compile(pattern), replacement);
  }

  /** Masks all that a command printed to one stream. */
  String apply(String text) {
    String masked = kernel.isEmpty() ? text : text.replace(kernel, "KERNEL");
    for (Rule rule : text.startsWith(".") ? withRestRules() : rules) {
      masked = rule.pattern().matcher(masked).replaceAll(rule.replacement());
    }
    return jobId.matcher(masked).replaceAll(match -> Matcher.quoteReplacement(name(match.group())));
  }

  private List<Rule> withRestRules() {
    return Stream.concat(rules.stream(), REST_RULES.stream()).toList();
  }

  /** Tasks of an array have ids that nobody was told. */
  private String name(String id) {
    return namesById.getOrDefault(id, "j...");
  }
}
