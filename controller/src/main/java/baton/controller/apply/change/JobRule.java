package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of a job's runs, from launch to end or requeue, and those that fit no narrower enum. */
public enum JobRule implements FormatRule {
  /** Each job has an SLUID from its submission on, and another one each time it is requeued. */
  JOBS_HAVE_SLUIDS(Format.V2),

  /**
   * A job that its node cannot start is held, and counts as failed, also where slurmd of 23.02 and
   * later does not ask for that; before, it ran on the next node, and a failed prolog ended a job
   * before its node had said what is to become of it.
   */
  FAILED_LAUNCHES_HOLD_JOBS(Format.V2),

  /** A script that was not seen on its node yet may wait for a prolog, for longer than usual. */
  SCRIPTS_MAY_WAIT_FOR_PROLOGS(Format.V2),

  /** {@code --batch} chooses the node that runs the script; it was always refused. */
  SCRIPTS_RUN_BY_FEATURES(Format.V2),

  /** The controller's scripts and mail are told all that slurmctld tells of a job. */
  SCRIPTS_KNOW_ALL_OF_A_JOB(Format.V2),

  /** Only what a node could not run counts as failed, not each script with an exit code. */
  SCRIPTS_COMPLETE_HOWEVER_THEY_END(Format.V2),

  /**
   * Mail follows from what became of a job, and is owed after what its rule owes; before, some ways
   * to end were not told of, and a cancelled task of an array passed for one that ended well.
   */
  MAIL_FOLLOWS_TRANSITIONS(Format.V2),

  /** Jobs and reservations may ask for licences, which were always refused. */
  LICENSES_ARE_COUNTED(Format.V2),

  /** A requeued job names each license once, with its count, where slurmctld does. */
  REQUEUES_REWRITE_LICENSES(Format.V5),

  /** A requeue holds a job whose licenses the cluster no longer has, where slurmctld does. */
  REQUEUES_CHECK_LICENSES(Format.V5),

  /** A configuration that lacks a pending job's licenses holds the job, where slurmctld does. */
  REMOVED_LICENSES_HOLD_JOBS(Format.V5),

  /** Under RemoteFuzzyMatch, all jobs and reservations follow a license to slurmdbd. */
  MOVED_LICENSES_ARE_RENAMED(Format.V5),

  /** Jobs may ask for GPUs and other generic resources, which were always refused. */
  GRES_ARE_COUNTED(Format.V2),

  /** With a short cred_expire, too, a requeued job waits until late messages cannot end it. */
  REQUEUED_JOBS_AWAIT_LATE_MESSAGES(Format.V5),

  /** A node that gives a launch up as it cannot answer it leaves nothing that may come late. */
  UNANSWERED_LAUNCHES_ARE_OVER(Format.V5),

  /** A launch is as young as the last command, and not as the plan that decided it. */
  LAUNCHES_ARE_YOUNGER_THAN_FENCES(Format.V5),

  /** StartTime=now does not start a job in the second of its requeue; its launch failed. */
  RESTARTS_OUTLAST_REVOCATIONS(Format.V5),

  /** A script that its node does not show is given up when the node is asked again later. */
  SCRIPTS_ARE_MISSED_TWICE(Format.V5),

  /** srun and salloc are told that PrologSlurmctld has failed. */
  CLIENTS_HEAR_OF_FAILED_PROLOGS(Format.V5),

  /** A job's time does not pass while its nodes boot or PrologSlurmctld runs. */
  TIME_WAITS_FOR_NODES(Format.V5),

  /** A suspension while a job's nodes boot does not make the boot count as its run time. */
  BOOTS_ARE_NO_RUN_TIME(Format.V5),

  /** After 65,535 restarts of a job its count begins anew; no snapshot had room for more. */
  RESTARTS_ARE_COUNTED_ANEW(Format.V5),

  /** The controller's scripts are not told of threads that a job leaves out; they were. */
  SCRIPTS_ARE_TOLD_USABLE_CPUS(Format.V5),

  /** The controller's scripts get a job's SPANK variables only under names with SPANK_. */
  SPANK_VARIABLES_ARE_PREFIXED(Format.V5),

  /**
   * RequeueExit and RequeueExitHold heed --no-requeue where slurmctld does; such a job ran again.
   */
  EXIT_CODES_HEED_NO_REQUEUE(Format.V5),

  /** A job whose --time-min fits its partition runs for the partition's MaxTime; it never ran. */
  TIME_LIMITS_SHRINK_TO_THE_PARTITION(Format.V5),

  /** A run begins without the last one's exit code; RequeueExit could requeue a job for ever. */
  RUNS_BEGIN_WITHOUT_A_RESULT(Format.V5),

  /** From 24.11, a job that a node's fault has requeued waits without an exit code. */
  NODE_FAULTS_LEAVE_NO_EXIT_CODE(Format.V5),

  /** A suspended job misses no result of a prolog, and ends by no inactivity or reservation. */
  SUSPENDED_JOBS_LOSE_NOTHING(Format.V5),

  /** Orders to suspend and resume are repeated; a late one could stop a running job for good. */
  SUSPEND_ORDERS_ARE_REPEATED(Format.V5),

  /** A failed prolog on any node gives a restarted job up; only the first node's did. */
  ALL_PROLOGS_COUNT_IN_LATER_RUNS(Format.V5),

  /** A requeued job misses its deadline when it has a new record; slurmdbd heard of no end. */
  DEADLINES_AWAIT_THE_CLEANUP(Format.V5),

  /** A job that is not eligible yet may fail once its time limit would pass its deadline. */
  DEADLINES_HOLD_BEFORE_ELIGIBILITY(Format.V5),

  /** A priority or an end that was set by hand holds for later runs; a requeue undid it. */
  SETTINGS_BY_HAND_SURVIVE_REQUEUES(Format.V5),

  /** PrologSlurmctld and EpilogSlurmctld are told the QOS, and the reservation that a job got. */
  SCRIPTS_KNOW_QOS_AND_RESERVATION(Format.V5),

  /** A launch that slurmctld owed may have been sent; one that Baton owes was not. */
  IMPORTED_LAUNCHES_MAY_BE_SENT(Format.V5),

  /** A job whose launch waits for a silent node is queued again; it ran into its time limit. */
  UNMARKED_LAUNCHES_CAN_BE_GIVEN_UP(Format.V5),

  /**
   * A held job that ends while it waits no longer shows as SPECIAL_EXIT, REQUEUE_HOLD or
   * RESV_DEL_HOLD.
   */
  ENDED_JOBS_ARE_NOT_HELD(Format.V5),

  /** A --signal follows SIGCONT, spares a job that has just started, and needs a time above 0. */
  WARNINGS_REACH_THEIR_HANDLERS(Format.V5),

  /** The kill names the reservation or the limit on minutes that ends a job. */
  TIMEOUTS_NAME_THEIR_CAUSE(Format.V5),

  /** A job that is held while it is CONFIGURING keeps that reason at its launch. */
  HOLDS_OUTLAST_BOOTS(Format.V5),

  /** SchedulerParameters=requeue_delay is honoured. */
  REQUEUE_DELAY_IS_HONOURED(Format.V5),

  /** InactiveLimit counts from the last step request or its own change, and awaits the nodes. */
  ALLOCATIONS_IN_USE_ARE_NOT_INACTIVE(Format.V5),

  /** From 26.05, a silent client has a third of InactiveLimit more. */
  INACTIVITY_MAY_BEGIN_WITH_A_MISSED_PING(Format.V5),

  /** --requeue=expedite is honoured or refused; it counted as --requeue. */
  REQUEUES_MAY_BE_EXPEDITED(Format.V5),

  /** A crontab's job waits out a requeue like any other, and gains age from its next time on. */
  CRON_JOBS_WAIT_AFTER_REQUEUES(Format.V5),

  /** A table that is stored after its first time waits for the next; the old one had that time. */
  LATE_CRONTABS_REPEAT_NO_TIME(Format.V5),

  /** A crontab's job that ends for good disables its line; only scancel did. */
  ENDED_CRON_JOBS_DISABLE_THEIR_LINES(Format.V5),

  /** A crontab's job may be requeued again after the run that a restore found; it never could. */
  RESTORES_BIND_ONE_CRON_RUN(Format.V5),

  /** A fence keeps the SLUID of the run that it ends. */
  FENCES_NAME_THEIR_RUN(Format.V5),

  /** A start is dropped if its partition no longer admits the job, or has lost one of its nodes. */
  STARTS_ARE_ADMITTED_AGAIN(Format.V5);

  private final Format since;

  JobRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
