package baton.controller.differential.random;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One line of a session after its configuration: a client's command or an event. */
record Step(String text) {
  private static final Pattern LABEL = Pattern.compile("^([a-z]+) = ");
  private static final Pattern JOB = Pattern.compile("\\{([a-z]+)}");
  private static final Pattern QUERY =
      Pattern.compile(
          "^(squeue|sinfo|sacct|sreport|sshare|sprio|sstat|cat|scrontab -l|strigger --get"
              + "|programs/show-\\w+|(scontrol|sacctmgr)( --?\\w+)* (show|write))\\b| --test-only ");
  private static final Pattern FILTER = Pattern.compile("^(cut|grep|head|sort|tail|tr|uniq|wc)\\b");
  private static final Pattern HARMLESS_SYNTAX = Pattern.compile("'[^']*'|2>&1|2>/dev/null");
  private static final Pattern SEPARATOR = Pattern.compile("[;|&>`]+|\\$\\(");
  private static final Pattern DEFERRED_SUBMISSION =
      Pattern.compile("^sbatch .*--(hold|begin=now\\+1hour) ");
  private static final Pattern DETACHED_SUBMISSION =
      Pattern.compile("^sbatch (?!.*--wait( |$))|^salloc .*--no-shell");

  /** A client that is refused exits with 1. */
  private static final Pattern FAILING_PROGRAM = Pattern.compile(" programs/brief ([2-9])$");

  /** A release takes effect even if it then reports why the job cannot start. */
  private static final Pattern SINGLE_UPDATE =
      Pattern.compile("^scontrol (update JobId=|(?!release )\\w+ )\\{[a-z]+}( |$)");

  /** Leaves out job ids, which a row would take for the command's own. */
  private static final Pattern UPDATE_ERROR =
      Pattern.compile("^stderr: (?:\\S+: )?([A-Z][A-Za-z/ ]+?)(?: for job .*)?$");

  /** The name that later steps use for the job that this step submits. */
  Optional<String> label() {
    return LABEL.matcher(text).results().findFirst().map(match -> match.group(1));
  }

  /** The labels of the jobs that the command names. */
  Set<String> jobs() {
    return jobsIn(text);
  }

  /** Whether the step submits one of these jobs, or acts on one. */
  boolean isAbout(Set<String> labels) {
    return label().map(labels::contains).orElseGet(() -> !Collections.disjoint(jobs(), labels));
  }

  boolean isAboutNoJob() {
    return label().isEmpty() && jobs().isEmpty();
  }

  /** Such as srun, scrontab and {@code sbatch --test-only}, whose jobs get no label. */
  boolean submitsUnnamedJob() {
    return isAboutNoJob()
        && (program().matches("srun|salloc|sbatch") || command().endsWith("| scrontab -"));
  }

  static Set<String> jobsIn(String text) {
    return JOB.matcher(text).results().map(match -> match.group(1)).collect(Collectors.toSet());
  }

  String unlabelled() {
    return LABEL.matcher(text).replaceFirst("");
  }

  String user() {
    return unlabelled().split(" ", 2)[0];
  }

  String command() {
    return unlabelled().split(" ", 2)[1];
  }

  String program() {
    return command().replaceFirst("^programs/in-background ", "").split(" ", 2)[0];
  }

  boolean isEvent() {
    return user().equals("event");
  }

  boolean needsAccounting() {
    return isEvent() && program().matches("slurmdbd|database");
  }

  boolean reconfigures() {
    return isEvent() && program().matches("reconfigure|set");
  }

  boolean restartsController() {
    return isEvent() && command().equals("restart controller");
  }

  boolean setsNodeState() {
    return command().matches("scontrol update NodeName=.* State=.*");
  }

  boolean resumesNodes() {
    return command().matches("scontrol update NodeName=.* State=(RESUME|UNDRAIN)\\b.*");
  }

  boolean setsNodesDown() {
    return command().matches("scontrol update NodeName=.* State=DOWN\\b.*");
  }

  boolean suspendsJobs() {
    return command().startsWith("scontrol suspend ");
  }

  /** Such an update fails if the name also has finished jobs, but still changes the others. */
  boolean updatesJobsByName() {
    return command().startsWith("scontrol update JobName=");
  }

  boolean updatesReservation() {
    return command().startsWith("scontrol update ReservationName=");
  }

  boolean changesReservation() {
    return command().matches("scontrol (create|update) ReservationName=.*");
  }

  boolean showsNodes() {
    return command().matches("(sinfo|scontrol (-\\S+ )*show node)\\b.*");
  }

  /** Whether the controller chooses the reservation's nodes, and so may replace them. */
  boolean reservesCountOfNodes() {
    return command().matches("scontrol \\w+ ReservationName=.* (NodeCnt|TRES)=.*");
  }

  /** Whether the command returns before its job ends, and gives the job no label. */
  boolean leavesUnnamedJob() {
    return label().isEmpty() && !isQuery() && DETACHED_SUBMISSION.matcher(command()).find();
  }

  /**
   * Whether no job is expected to start or end because of this step. If one does, the comparison
   * after the next change shows it.
   */
  boolean startsNothing(boolean succeeded) {
    return (succeeded ? DEFERRED_SUBMISSION : SINGLE_UPDATE).matcher(command()).find();
  }

  /** Whether the line shows that the step's program has run, and has failed as it was told to. */
  boolean isExitOfProgram(String line) {
    return FAILING_PROGRAM
        .matcher(text)
        .results()
        .anyMatch(match -> line.equals("exit code " + match.group(1)));
  }

  /** Lets a row of differences.md ask for a refusal by slurmctld, and for an update's error. */
  Step refusedWith(List<String> output) {
    String errors =
        output.stream()
            .flatMap(line -> UPDATE_ERROR.matcher(line).results())
            .map(error -> " (" + error.group(1) + ")")
            .collect(Collectors.joining());
    return new Step(text + (command().startsWith("scontrol update ") ? errors : "") + " (refused)");
  }

  /** A query changes nothing, so it may be repeated or left out. All its commands must be such. */
  boolean isQuery() {
    return QUERY.matcher(command()).find()
        && SEPARATOR
            .splitAsStream(HARMLESS_SYNTAX.matcher(command()).replaceAll(""))
            .map(String::stripLeading)
            .allMatch(part -> QUERY.matcher(part).find() || FILTER.matcher(part).find());
  }
}
