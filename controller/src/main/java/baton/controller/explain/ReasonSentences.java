package baton.controller.explain;

import static baton.controller.explain.Outlook.AS_USAGE_DECAYS;
import static baton.controller.explain.Outlook.NEVER;
import static baton.controller.explain.Outlook.WHEN_OTHERS_ACT;
import static baton.controller.explain.Outlook.YES;
import static baton.controller.explain.Remedies.ACCOUNT_OR_QOS;
import static baton.controller.explain.Remedies.ARRAY;
import static baton.controller.explain.Remedies.JOB;
import static baton.controller.explain.Remedies.LICENSES;
import static baton.controller.explain.Remedies.QOS;
import static baton.controller.explain.Remedies.THE_SAME;
import static baton.controller.explain.Remedies.WHAT_WAITS;

import baton.controller.model.JobReason;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What each reason means, what to do about it, and whether waiting usually helps. An explanation
 * replaces the sentence with one that has figures, where the viewer may see them. {@link Remedies}
 * has the placeholders.
 */
final class ReasonSentences {
  record Sentence(String text, String remedy, Outlook outlook) {}

  private static final String UPDATE = "scontrol update JobId=" + JOB;
  private static final String RELEASE = "scontrol release " + JOB;
  private static final String ASK = "Ask an administrator.";
  private static final String ELSEWHERE = "Use another partition: " + UPDATE + " Partition=NAME";
  private static final String AGAIN =
      "Submit " + THE_SAME + " again. If it happens again, tell an administrator.";
  private static final String WAIT = "Nothing needs to be done.";
  private static final String SHARED =
      "Wait for running jobs to end, or use another " + ACCOUNT_OR_QOS + ".";
  private static final Pattern RESOURCE =
      Pattern.compile("_(CPU|MEM|ENERGY|NODE|BILLING|GRES|LIC|BB|UNK)(_|$)");

  private static final Map<JobReason, Sentence> SENTENCES = new EnumMap<>(JobReason.class);

  static {
    ofTheJob();
    ofThePartition();
    ofAccounting();
    ofLimitsOnJobsAndTime();
    ofResources();
    ofEndedJobs();
  }

  private ReasonSentences() {}

  /** Null for a reason that was added without a sentence. */
  static Sentence of(JobReason reason) {
    Sentence listed = SENTENCES.get(reason);
    return listed != null ? listed : ofResourceLimit(reason.name());
  }

  private static void put(JobReason reason, Outlook outlook, String text, String remedy) {
    SENTENCES.put(reason, new Sentence(text, remedy, outlook));
  }

  private static void ofTheJob() {
    put(JobReason.NONE, YES, "The scheduler has not looked at the job yet.", WAIT);
    put(JobReason.DEFUNCT_34, YES, "An old Slurm release left a reason that is out of use.", WAIT);
    put(JobReason.HELD_BY_USER, NEVER, "The job is on hold.", "Release it: " + RELEASE);
    put(
        JobReason.HELD_BY_ADMIN,
        WHEN_OTHERS_ACT,
        "An administrator or the system has put the job on hold.",
        "Ask an administrator to release it.");
    put(
        JobReason.MAX_REQUEUE,
        NEVER,
        "The job is on hold because its launch failed too often.",
        "Ask an administrator why it failed, and to release it.");
    put(
        JobReason.BEGIN_TIME,
        YES,
        "The job's begin time has not come.",
        "To let it start now: " + UPDATE + " StartTime=now");
    put(
        JobReason.DEPENDENCY,
        YES,
        "The job depends on another job.",
        "To drop all its dependencies: " + UPDATE + " Dependency=");
    put(
        JobReason.DEPENDENCY_NEVER_SATISFIED,
        NEVER,
        "A job that this one depends on did not end as required.",
        "Cancel " + WHAT_WAITS + ", or drop all its dependencies: " + UPDATE + " Dependency=");
    put(
        JobReason.ARRAY_TASK_LIMIT,
        YES,
        "The array runs as many tasks at once as it may.",
        "To run more at once: scontrol update JobId=" + ARRAY + " ArrayTaskThrottle=COUNT");
    put(
        JobReason.CLEANING,
        YES,
        "The nodes of the job's last run are still cleaning up.",
        "If this takes more than a few minutes, tell an administrator.");
    put(JobReason.PROLOG, YES, "The job has its nodes, and their prolog is running.", WAIT);
    put(
        JobReason.DEADLINE,
        NEVER,
        "The job cannot end before its deadline.",
        "Submit " + THE_SAME + " again with a later --deadline or a shorter --time.");
    put(
        JobReason.BURST_BUFFER_RESOURCES,
        WHEN_OTHERS_ACT,
        "The job needs a burst buffer, which this controller does not provide.",
        "Cancel "
            + WHAT_WAITS
            + " and submit "
            + THE_SAME
            + " without a burst buffer, or ask an administrator.");
    put(
        JobReason.BURST_BUFFER_STAGING,
        WHEN_OTHERS_ACT,
        "The job's data was being copied to its burst buffer.",
        ASK);
    put(JobReason.BURST_BUFFER_OPERATION, WHEN_OTHERS_ACT, "The job's burst buffer failed.", ASK);
    put(
        JobReason.FEDERATION_JOB_LOCK,
        YES,
        "The clusters of a federation had not agreed on who runs the job.",
        WAIT);
  }

  private static void ofThePartition() {
    put(
        JobReason.PARTITION_DOWN,
        WHEN_OTHERS_ACT,
        "The partition is down: it accepts jobs but starts none.",
        ELSEWHERE);
    put(
        JobReason.PARTITION_INACTIVE,
        WHEN_OTHERS_ACT,
        "The partition is inactive: it starts no jobs.",
        ELSEWHERE);
    put(
        JobReason.PARTITION_NODE_LIMIT,
        NEVER,
        "The partition does not allow a job with this number of nodes.",
        "Use another partition, or change the number: " + UPDATE + " NumNodes=COUNT");
    put(
        JobReason.PARTITION_TIME_LIMIT,
        NEVER,
        "The job's time limit is longer than the partition allows.",
        "Use another partition, or shorten it: " + UPDATE + " TimeLimit=TIME");
    put(
        JobReason.PARTITION_CONFIG,
        NEVER,
        "The partition's settings do not admit the job.",
        ELSEWHERE);
    put(
        JobReason.MAX_MEMORY_PER_LIMIT,
        NEVER,
        "The job asks for more memory per node or CPU than the partition allows.",
        "Cancel "
            + WHAT_WAITS
            + ", and submit "
            + THE_SAME
            + " with less memory, more CPUs, or another partition.");
    put(
        JobReason.QOS_NOT_ALLOWED,
        NEVER,
        "The partition is not open to the job's QOS.",
        "Use another partition, or another QOS: " + UPDATE + " QOS=NAME");
    put(
        JobReason.ACCOUNT_NOT_ALLOWED,
        NEVER,
        "The partition is not open to the job's account.",
        "Use another partition, or another account: " + UPDATE + " Account=NAME");
  }

  private static void ofAccounting() {
    put(
        JobReason.INVALID_ACCOUNT,
        NEVER,
        "The job's owner may no longer use its account.",
        "Choose another: " + UPDATE + " Account=NAME");
    put(
        JobReason.INVALID_QOS,
        NEVER,
        "The job's owner may no longer use its QOS.",
        "Choose another: " + UPDATE + " QOS=NAME");
    put(
        JobReason.QOS_USAGE_THRESHOLD,
        AS_USAGE_DECAYS,
        "The owner's fair share is below what the job's QOS requires.",
        "Wait, or choose another QOS: " + UPDATE + " QOS=NAME");
  }

  private static void ofLimitsOnJobsAndTime() {
    for (JobReason reason :
        List.of(
            JobReason.ASSOCIATION_JOB_LIMIT, JobReason.ASSOC_GRP_JOB, JobReason.ASSOC_MAX_JOBS)) {
      put(reason, YES, "The user or account runs as many jobs as it may.", SHARED);
    }
    for (JobReason reason :
        List.of(
            JobReason.QOS_JOB_LIMIT,
            JobReason.QOS_GRP_JOB,
            JobReason.QOS_MAX_JOB_PER_USER,
            JobReason.QOS_MAX_JOB_PER_ACCT)) {
      put(reason, YES, "As many jobs run as the QOS allows.", SHARED);
    }
    for (JobReason reason :
        List.of(
            JobReason.ASSOC_GRP_SUB_JOB,
            JobReason.ASSOC_MAX_SUB_JOB,
            JobReason.QOS_GRP_SUB_JOB,
            JobReason.QOS_MAX_SUB_JOB,
            JobReason.QOS_MAX_SUB_JOB_PER_ACCT)) {
      put(
          reason,
          YES,
          "As many jobs are queued as the account or QOS allows.",
          "Queue fewer jobs at a time.");
    }
    for (JobReason reason :
        List.of(
            JobReason.ASSOCIATION_TIME_LIMIT,
            JobReason.QOS_TIME_LIMIT,
            JobReason.ASSOC_MAX_WALL_PER_JOB,
            JobReason.QOS_MAX_WALL_PER_JOB)) {
      put(
          reason,
          NEVER,
          "The job's time limit is longer than its account or QOS allows.",
          "Use another " + QOS + ", or shorten it: " + UPDATE + " TimeLimit=TIME");
    }
    for (JobReason reason : List.of(JobReason.ASSOC_GRP_WALL, JobReason.QOS_GRP_WALL)) {
      put(
          reason,
          AS_USAGE_DECAYS,
          "The account or QOS has used up its run time.",
          "Use another " + ACCOUNT_OR_QOS + ", or ask an administrator for more.");
    }
    for (JobReason reason :
        List.of(
            JobReason.ASSOCIATION_RESOURCE_LIMIT,
            JobReason.QOS_RESOURCE_LIMIT,
            JobReason.ACCOUNTING_POLICY)) {
      put(
          reason,
          YES,
          "A limit of the job's account or QOS holds it.",
          "See the limits with: sacctmgr show association; sacctmgr show qos");
    }
  }

  private static void ofResources() {
    put(
        JobReason.PRIORITY,
        YES,
        "Other jobs come first.",
        "A shorter time limit lets the job use gaps before them.");
    put(
        JobReason.RESOURCES,
        YES,
        "What the job needs is in use.",
        "Wait for running jobs to end, or ask for less.");
    put(
        JobReason.LICENSES,
        YES,
        "Too few of the job's licenses are free.",
        "Wait for them, or lower a count in this list: " + UPDATE + " Licenses=" + LICENSES);
    put(
        JobReason.RESERVATION,
        YES,
        "The job's reservation cannot take it now.",
        "To run outside it: " + UPDATE + " ReservationName=");
    put(
        JobReason.RESERVATION_DELETED,
        NEVER,
        "The job is on hold because its reservation was deleted.",
        "Run it without: " + UPDATE + " ReservationName= && " + RELEASE);
    put(
        JobReason.NODE_NOT_AVAILABLE,
        WHEN_OTHERS_ACT,
        "The job needs nodes that are out of service.",
        "Wait for their return, or ask for fewer or other nodes.");
    put(
        JobReason.BAD_CONSTRAINTS,
        NEVER,
        "No nodes of the partition could run the job, even if all were idle.",
        "Cancel "
            + WHAT_WAITS
            + ", and submit "
            + THE_SAME
            + " with a request that the nodes can meet, or to another partition.");
    put(
        JobReason.CONSTRAINTS,
        WHEN_OTHERS_ACT,
        "Too few nodes match the job's --extra at present.",
        "Wait for the nodes to change, or: " + UPDATE + " Extra=");
    put(
        JobReason.MAX_POWERED_NODES,
        YES,
        "The job would power up more nodes than the site allows at once.",
        "Wait for other nodes to power down, or ask for fewer.");
    put(JobReason.FRONT_END_DOWN, WHEN_OTHERS_ACT, "No front end node is up.", ASK);
  }

  private static void ofEndedJobs() {
    put(
        JobReason.SCHEDULING_DEFERRED,
        NEVER,
        "It had to start at once, but this site defers all starts.",
        "Submit " + THE_SAME + " without --immediate.");
    put(
        JobReason.FAIL_DOWN_PARTITION,
        NEVER,
        "Its partition went down.",
        "Submit " + THE_SAME + " to another one.");
    put(JobReason.FAIL_DOWN_NODE, NEVER, "One of its nodes failed.", AGAIN);
    put(JobReason.SYSTEM_FAILURE, NEVER, "The system failed, not the job.", AGAIN);
    put(
        JobReason.LAUNCH_FAILURE,
        NEVER,
        "It could not be launched.",
        "Check that its directory and output file can be reached from the nodes.");
    put(JobReason.NON_ZERO_EXIT_CODE, NEVER, "It returned an error.", "See its output.");
    put(JobReason.RAISED_SIGNAL, NEVER, "A signal ended it.", "See its output.");
    put(
        JobReason.TIME_LIMIT,
        NEVER,
        "It reached its time limit.",
        "Submit " + THE_SAME + " with a longer --time.");
    put(
        JobReason.INACTIVE_LIMIT,
        NEVER,
        "Its srun or salloc stopped answering.",
        "Use sbatch for work that must outlive a session.");
    put(
        JobReason.OUT_OF_MEMORY,
        NEVER,
        "It used more memory than it had.",
        "Submit " + THE_SAME + " with a larger --mem.");
  }

  /** These reasons are named after a kind of limit and a resource, such as QOS_GRP_CPU_MIN. */
  private static Sentence ofResourceLimit(String name) {
    Matcher matcher = RESOURCE.matcher(name);
    if (!matcher.find()) {
      return null;
    }
    String what = resource(matcher.group(1));
    String whose = name.startsWith("QOS") ? "QOS" : "account";
    String kind = matcher.replaceFirst("$2").substring(name.indexOf('_') + 1);
    String smaller = "Ask for less, or use another " + ACCOUNT_OR_QOS + ".";
    return switch (kind) {
      case "GRP", "MAX_PER_USER", "MAX_PER_ACCT" ->
          new Sentence(
              "With this job, running jobs would exceed the %s's limit on %s."
                  .formatted(whose, what),
              SHARED,
              YES);
      case "GRP_RUN_MIN", "MAX_RUN_MINS_PER_USER", "MAX_RUN_MINS_PER_ACCT" ->
          new Sentence(
              "With this job, running jobs would have booked %s for longer than the %s allows."
                  .formatted(what, whose),
              "Wait, or shorten the job: " + UPDATE + " TimeLimit=TIME",
              YES);
      case "GRP_MIN" ->
          new Sentence(
              "Too little is left of the %s's budget for %s.".formatted(whose, what),
              "Use another " + ACCOUNT_OR_QOS + ", or ask an administrator for more.",
              AS_USAGE_DECAYS);
      case "MAX_PER_JOB", "MAX_PER_NODE" ->
          new Sentence(
              "The job asks for more %s than the %s allows.".formatted(what, whose),
              smaller,
              NEVER);
      case "MAX_MINS_PER_JOB" ->
          new Sentence(
              "The job asks for %s for longer than the %s allows.".formatted(what, whose),
              "Ask for less, or shorten the job: " + UPDATE + " TimeLimit=TIME",
              NEVER);
      case "MIN" ->
          new Sentence(
              "The job is below the QOS's minimum for %s.".formatted(what),
              "Ask for more, or use another " + QOS + ".",
              NEVER);
      default -> null;
    };
  }

  private static String resource(String word) {
    return switch (word) {
      case "CPU" -> "CPUs";
      case "MEM" -> "memory";
      case "ENERGY" -> "energy";
      case "NODE" -> "nodes";
      case "BILLING" -> "billing units";
      case "GRES" -> "GPUs or other GRES";
      case "LIC" -> "licenses";
      case "BB" -> "burst buffer space";
      default -> "tracked resources";
    };
  }
}
