package baton.shadow.compare;

import java.util.Map;
import java.util.regex.Pattern;

/** What a difference would mean for users, the worst first. */
public enum UserImpact {
  FAULT("Baton would fail"),
  NO_START("jobs would not start"),
  REFUSED("requests would be refused"),
  EARLY_START("jobs would start that slurmctld keeps pending"),
  ELSEWHERE("jobs would start elsewhere"),
  OTHER_RESULT("commands would have a different result"),
  OTHER_RECORDS("commands would show too much, or too little"),
  OTHER_VALUE("commands would show another value"),
  JSON_VALUE("JSON would have another value");

  private static final String DECISION = "Decision.";
  private static final String HELD_BACK = "Decision.wait.";
  private static final String PLACED = "Decision.place.";
  private static final String FAILED = "Fault.";
  private static final String ANSWER = "REQUEST_";

  /** Fields that no command prints unless it is asked for JSON, or for that very field. */
  private static final Pattern JSON_ALONE =
      Pattern.compile(
          "JobInfo\\.(associationId|billableTres|priorityArray\\w*|profile|startProtocolVersion"
              + "|jobResources\\.(cpuCount|nodeRequirement|wholeNode|selectTypeParameters|threadsPerCore))"
              + "|JobStepInfo\\.startProtocolVersion");

  /** What shows a record of a type; the record's name goes behind it. */
  private static final Map<String, String> SHOWN_BY =
      Map.of(
          "Decision", "scontrol show job",
          "JobInfo", "scontrol show job",
          "JobPriority", "sprio -l -j",
          "JobStepInfo", "scontrol show step",
          "NodeInfo", "scontrol show node",
          "PartitionInfo", "scontrol show partition",
          "ReservationInfo", "scontrol show reservation",
          "LicenseInfo", "scontrol show license");

  /** What asks a question that is about no single record. */
  private static final Map<String, String> ASKED_BY =
      Map.of(
          "REQUEST_BUILD_INFO", "scontrol show config",
          "REQUEST_SHARE_INFO", "sshare -l",
          "REQUEST_ASSOC_MGR_INFO", "scontrol show assoc_mgr",
          "REQUEST_SUBMIT_BATCH_JOB", "sbatch",
          "REQUEST_RESOURCE_ALLOCATION", "salloc, srun",
          "REQUEST_JOB_WILL_RUN", "sbatch --test-only",
          "REQUEST_UPDATE_JOB", "scontrol update",
          "REQUEST_KILL_JOB", "scancel",
          "REQUEST_JOB_STEP_CREATE", "srun");

  private final String text;

  UserImpact(String text) {
    this.text = text;
  }

  /** As people read it. */
  public String text() {
    return text;
  }

  /** Whether it speaks against a move. */
  public boolean matters() {
    return this != JSON_VALUE;
  }

  /** What a kind of difference means. */
  static UserImpact of(String field, String ours) {
    boolean whole = field.endsWith(Difference.WHOLE);
    if (field.startsWith(FAILED)) {
      return FAULT;
    }
    if (field.startsWith(DECISION)) {
      return field.startsWith(HELD_BACK)
          ? EARLY_START
          : field.startsWith(PLACED) ? ELSEWHERE : NO_START;
    }
    boolean isError = field.contains(Difference.REFUSED) || field.contains(Difference.ACCEPTED);
    if (isError || (field.startsWith(ANSWER) && (whole || field.endsWith("Code")))) {
      return ours.startsWith(Difference.ERROR) ? REFUSED : OTHER_RESULT;
    }
    if (whole) {
      return OTHER_RECORDS;
    }
    return JSON_ALONE.matcher(field).matches() ? JSON_VALUE : OTHER_VALUE;
  }

  /** The command that shows the example of a difference; empty if none is known. */
  static String command(DifferenceGroup finding) {
    if (finding.field().contains(Difference.REFUSED) && !finding.example().isEmpty()) {
      return "scontrol show job " + finding.example();
    }
    String record = finding.field().substring(0, Math.max(0, finding.field().indexOf('.')));
    String shown = SHOWN_BY.get(record);
    if (shown == null) {
      return ASKED_BY.getOrDefault(finding.question(), "");
    }
    // a priority is named by its job and its partition
    String name = finding.example().split("/", -1)[0];
    return (finding.meaning() == JSON_VALUE && record.equals("JobInfo")
            ? "squeue --json -j " + name
            : shown + " " + name)
        .strip();
  }
}
