package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of nodes: their health, power and addresses. */
public enum NodeRule implements FormatRule {
  /** A configuration with a node state that does not exist is refused; the command threw. */
  UNKNOWN_NODE_STATES_ARE_REFUSED(Format.V5),

  /** From 23.11 on drained and maintained nodes may reboot without being taken down for it. */
  DRAINED_NODES_MAY_REBOOT(Format.V2),

  /** A node that nobody asked for long is not down with the first question it does not answer. */
  SILENCE_BEGINS_WITH_A_QUESTION(Format.V2),

  /**
   * Nodes that slurm.conf does not have, and addresses of nodes of the cloud, last through
   * reconfigurations.
   */
  DYNAMIC_NODES_STAY(Format.V5),

  /**
   * POWER_DOWN_FORCE also takes down what is coming up, a node keeps the reason for which its power
   * was changed, and idle_on_node_suspend is honoured.
   */
  POWER_GOES_AT_ONCE(Format.V5),

  /** A node that is being powered up is not down for its silence. */
  WAKING_NODES_MAY_BE_SILENT(Format.V5),

  /** A job that the state lacks is named in its node's reason, also if the node had one before. */
  UNKNOWN_WORK_IS_ALWAYS_NAMED(Format.V5),

  /** SchedulerParameters=requeue_on_resume_failure is honoured; before, it had no effect. */
  FAILED_RESUMES_MAY_REQUEUE(Format.V5),

  /**
   * A cloud or dynamic node is where it registers from, and a node that is powered down forgets its
   * instance; before, only scontrol changed either.
   */
  NODES_ARE_WHERE_THEY_REGISTER(Format.V5),

  /** A change of nodes sets GRES, then weight, last and only if nothing before was refused. */
  REFUSED_NODES_KEEP_WEIGHT_AND_GRES(Format.V5),

  /**
   * A powered-down node that has never registered offers its configured GRES; before, only a cloud
   * node did, and by gres.conf even where slurm.conf says otherwise.
   */
  POWERED_DOWN_NODES_OFFER_GRES(Format.V5),

  /**
   * RESUME makes a node that is powering down powered down. A powered-down node that is resumed or
   * undrained takes jobs; before, it had to register first, and no job woke it.
   */
  POWERED_DOWN_NODES_RESUME(Format.V5),

  /** A node that is to power down once more stays POWERED_DOWN until then; it was pinged. */
  REPEATED_POWER_DOWNS_KEEP_NODES_OFF(Format.V5),

  /**
   * Silence does not count while a node is off. A reboot ends when the node registers in any state,
   * or is powered down. A waking node that is drained or invalid loses its jobs.
   */
  POWER_AND_REBOOT_STATES_END(Format.V5),

  /** With 25.11, a refused power state has the error of any other refused transition. */
  POWER_STATES_ARE_TRANSITIONS(Format.V5),

  /** A node's reason gets each note about a reboot once; it grew with every reboot. */
  REBOOT_NOTES_ARE_NOT_REPEATED(Format.V5),

  /** A cloud node may register with 90 % of its RealMemory; before, it needed all of it. */
  CLOUD_NODES_MAY_LACK_MEMORY(Format.V5),

  /** A node is idle since its first registration; before, since its first job. */
  UNUSED_NODES_ARE_IDLE(Format.V5),

  /**
   * State=FAIL and a repeated state fire triggers. Any update fires those for a reconfiguration.
   */
  NODE_UPDATES_FIRE_TRIGGERS(Format.V5),

  /** A trigger's program runs as the user who set it; it ran as SlurmUser, who may be root. */
  TRIGGERS_RUN_AS_THEIR_USER(Format.V5),

  /** A trigger's program gets a PATH; it had none. */
  TRIGGERS_HAVE_A_PATH(Format.V5),

  /** A trigger can be set again while it waits for its offset; that was a duplicate. */
  FIRED_TRIGGERS_ARE_NO_DUPLICATES(Format.V5),

  /** A trigger that a job's node has pulled runs even if the job is forgotten before the look. */
  PULLED_TRIGGERS_OUTLIVE_THEIR_JOBS(Format.V5),

  /** A node that a shrinking job gives back is idle from then on, not since before that job. */
  RETURNED_NODES_BECOME_IDLE(Format.V5),

  /** ResumeAfter ends with the state that it was given for; before, it resumed a later one. */
  RESUME_AFTER_IS_FOR_ONE_STATE(Format.V5),

  /** ResumeAfter ends when a down node returns by itself; it undid a later drain or failure. */
  RETURNS_END_RESUME_AFTER(Format.V5),

  /**
   * A node that runs a job accepts State=ALLOCATED and refuses IDLE. UNDRAIN of an idle node ends
   * FAIL and, like RESUME, restarts its idle time. A FUTURE node accepts FUTURE.
   */
  UPDATES_FOLLOW_THE_SHOWN_STATE(Format.V5),

  /** A node in service still gets jobs after UNDRAIN; it had to register first. */
  UNDRAIN_KEEPS_NODES_IN_SERVICE(Format.V5),

  /** A reboot that replaces a temporary drain's reason ends that drain; it lasted for ever. */
  REBOOTS_END_TEMPORARY_DRAINS(Format.V5),

  /** A forced reboot drains no node; a second one left it drained. */
  ONLY_ASAP_REBOOTS_DRAIN(Format.V5),

  /** Reboots and power saving wait for a job that a restore has spared; they killed it. */
  UNKNOWN_WORK_KEEPS_NODES_UP(Format.V5),

  /**
   * A step that began before its node booted is missing at once; a young one hung until the next
   * registration. Where agents write slurm.conf, its job loses the node.
   */
  REBOOTS_END_STEPS(Format.V5),

  /**
   * The first node decides on AvailableFeatures, and ActiveFeatures stop at the first node that
   * lacks one. Each node was checked by itself.
   */
  FEATURES_ARE_CHECKED_IN_NODE_ORDER(Format.V5),

  /** A repeated reason keeps its time and user. A FAIL node keeps its reason when it returns. */
  REASONS_LAST_WITH_THEIR_STATE(Format.V5),

  /**
   * A node that goes down for its silence adds that to an earlier reason; it kept only that one.
   */
  FAILURES_ADD_THEIR_REASON(Format.V5),

  /** An invalid registration replaces the reason of a down, drained or failing node. */
  INVALID_NODES_SHOW_THEIR_FAULT(Format.V5),

  /** A dynamic node that is set to FUTURE stays dynamic. */
  FUTURE_NODES_STAY_DYNAMIC(Format.V5),

  /** A FUTURE node gets no NO_RESPOND; it went down for it, because nobody asks it again. */
  FUTURE_NODES_ARE_NEVER_SILENT(Format.V5),

  /** SuspendExcNodes may name a NodeSet or ALL, and its count includes nodes that run jobs. */
  EXCLUSIONS_KNOW_SETS_AND_JOBS(Format.V5),

  /** PowerDownOnIdle marks the nodes of a starting job; it was ignored. */
  PARTITIONS_POWER_DOWN_ON_IDLE(Format.V5),

  /** A power-down resets a node's active features; it kept them. */
  POWER_DOWN_RESETS_FEATURES(Format.V5),

  /** From 23.02, a node that misses ResumeTimeout loses NO_RESPOND; it kept the flag. */
  FAILED_RESUMES_END_SILENCE(Format.V5),

  /** A job may wake a node that was lost under a job; its fence kept it powered down for good. */
  FENCED_NODES_ARE_WOKEN(Format.V5),

  /** POWER_DOWN_ASAP leaves the author of a node's reason; it named SlurmUser. */
  POWER_DRAINS_NAME_NO_AUTHOR(Format.V5),

  /** ResumeRate is 300 by default, as in slurmctld; it was 60. */
  RESUME_RATE_DEFAULTS_TO_300(Format.V5),

  /**
   * A node counts against SuspendRate or ResumeRate for a minute; it did only until it was done.
   */
  POWER_RATES_COUNT_WHOLE_MINUTES(Format.V5),

  /** A job still awaits its booting node if power saving is turned off; the boot ended the job. */
  BOOTS_OUTLAST_POWER_SAVING(Format.V5),

  /** A node that is brought back into service is not sent a reboot that had not reached it. */
  RESUMED_NODES_OWE_NO_REBOOT(Format.V5),

  /** An order to reboot is repeated only if it may be lost, and its node has the old boot time. */
  REBOOTS_ARE_SENT_ONCE(Format.V5),

  /** A node that a --no-kill job can spare is not its FailedNode; it was blamed for a later end. */
  SPARED_NODES_ARE_NOT_BLAMED(Format.V5),

  /** A job's --reboot reboots its nodes; it had no effect. */
  JOBS_MAY_ASK_FOR_REBOOTS(Format.V5),

  /** A booting node's timeout restarts after an outage; it expired before slurmd could register. */
  OUTAGES_RESTART_BOOT_TIMEOUTS(Format.V5),

  /** The default NextState of scontrol reboot ASAP depends on the emulated release. */
  NEXT_STATE_FOLLOWS_RELEASE(Format.V5),

  /** A change of state ends the NextState of a failed reboot; that undid a later drain. */
  UPDATES_END_NEXT_STATES(Format.V5),

  /** Nodes that answer in one command change their job once; each counted its version up. */
  ANSWERS_COUNT_TOGETHER(Format.V5),

  /** Nodes that go down in one command are all down before their jobs end, with one fence. */
  NODES_FAIL_TOGETHER(Format.V5),
  /** A fault replaces the reason of a temporary drain, and that reason ends with its drain. */
  TEMPORARY_DRAINS_HIDE_NO_FAULT(Format.V5),

  /** An update of a node in service also clears the author of a reason that is gone. */
  AUTHORS_END_WITH_THEIR_REASONS(Format.V5),

  /** A start keeps the CpuBind that scontrol gave a node, as {@code slurmctld -R} does. */
  CPU_BIND_OUTLIVES_STARTS(Format.V5),

  /** A late registration, or one whose uptime is rounded down, does not count as a reboot. */
  ONLY_REBOOTS_ADVANCE_BOOT_TIMES(Format.V5),

  /** The start of a slurmd is compared with a launch on the cluster's clock, not on the node's. */
  FAST_CLOCKS_RESTART_NO_SLURMD(Format.V5),

  /** A power-down ends with SuspendTimeout, which an outage restarts, and by no registration. */
  POWER_DOWNS_TAKE_THEIR_TIME(Format.V5),

  /** A node that is added after a crash of slurmctld remembers when. */
  NODES_ADDED_AFTER_A_CRASH_ARE_MARKED(Format.V5),

  /** A node remembers the address that it registered from. */
  SOURCE_ADDRESSES_ARE_KEPT(Format.V5),

  /** A node that has taken a job since its boot does not go down for that boot. */
  LATE_NEWS_OF_A_BOOT_ENDS_NO_JOB(Format.V5),

  /** A node whose slurmd says that it rejects credentials is not set down. */
  REJECTING_NODES_KEEP_THEIR_JOBS(Format.V5),

  /** An update with an empty NodeAddr or NodeHostname is refused; the rest of it applied. */
  EMPTY_ADDRESSES_ARE_REFUSED(Format.V5),

  /** SlurmdParameters=config_override counts like config_overrides. */
  CONFIG_OVERRIDE_MAY_BE_SINGULAR(Format.V5),

  /** A configuration, a new node or its report releases the jobs with BadConstraints that fit. */
  NEW_NODES_AND_CONFIGURATIONS_RELEASE_JOBS(Format.V5),

  /** The nodes of a counted feature must alone have the job's GPUs, and obey --contiguous. */
  COUNTED_NODES_FIT_ALONE(Format.V5),

  /** A State that has changed in slurm.conf also applies to a node that exists already. */
  NEW_STATES_IN_THE_FILE_APPLY(Format.V5),

  /** Before 23.11, a reconfiguration that lacks a busy or reserved node is refused. */
  RECONFIGURATIONS_MAY_KEEP_BUSY_NODES(Format.V5),

  /** A node whose registration was invalid does not go down for its silence. */
  INVALID_NODES_MAY_BE_SILENT(Format.V5),

  /**
   * A GRES without devices takes a new count while jobs hold some, and scontrol can withdraw held
   * devices. A node that has less than its jobs hold still starts other jobs.
   */
  HELD_GRES_MAY_CHANGE(Format.V5),

  /** The cores of a device must be whole sockets as the node reports them, not as configured. */
  GRES_CORES_MATCH_REPORTED_SOCKETS(Format.V5);

  private final Format since;

  NodeRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
