package baton.controller.web.metrics;

import baton.protocol.message.SchedulingStatistics;
import baton.protocol.type.Longs;
import java.util.List;

/** slurmctld's metrics of its schedulers: the figures of {@code sdiag}, times in microseconds. */
final class SlurmScheduler {
  /** Why a pass ended, in the order of the wire. */
  private static final List<String> EXITS =
      List.of("end", "max_depth", "max_job_start", "lic", "rpc_cnt", "timeout");

  private static final List<String> BACKFILL_EXITS =
      List.of("end", "max_job_start", "max_job_test", "state_changed", "table_limit", "timeout");

  private SlurmScheduler() {}

  static String text(Diagnostics diagnostics) {
    SchedulingStatistics all = diagnostics.scheduling();
    Exposition out = new Exposition("slurm_");
    out.gauge("agent_cnt", all.agentCount());
    out.gauge("agent_queue_size", all.agentQueueSize());
    out.gauge("agent_thread_cnt", all.agentThreadCount());
    out.gauge("server_thread_cnt", all.serverThreadCount());
    out.gauge("slurmdbd_queue_size", all.slurmdbdQueueSize());
    out.gauge("last_proc_req_start", all.requestTimeStart());
    out.gauge("sched_stats_timestamp", all.requestTime());
    out.gauge("sdiag_job_states_ts", all.jobStatesTime());
    out.gauge("sdiag_jobs_canceled", all.jobsCanceled());
    out.gauge("sdiag_jobs_completed", all.jobsCompleted());
    out.gauge("sdiag_jobs_failed", all.jobsFailed());
    out.gauge("sdiag_jobs_pending", all.jobsPending());
    out.gauge("sdiag_jobs_running", all.jobsRunning());
    out.gauge("sdiag_jobs_started", all.jobsStarted());
    out.gauge("sdiag_jobs_submitted", all.jobsSubmitted());
    out.gauge("sdiag_latency", all.clockLatencyMicros());
    long passes = all.scheduleCycleCount();
    out.gauge("schedule_cycle_cnt", passes);
    out.gauge("schedule_cycle_depth", all.scheduleCycleDepth());
    out.gauge("schedule_cycle_last", all.scheduleCycleLast());
    out.gauge("schedule_cycle_max", all.scheduleCycleMax());
    out.gauge("schedule_cycle_tot", all.scheduleCycleSum());
    out.gauge("schedule_queue_len", all.scheduleQueueLength());
    out.gauge("sched_mean_cycle", Diagnostics.mean(all.scheduleCycleSum(), passes));
    out.gauge("sched_mean_depth_cycle", Diagnostics.mean(all.scheduleCycleDepth(), passes));
    exits(out, "sched_exit_", EXITS, all.scheduleExits());
    backfill(out, all);
    return out.text();
  }

  private static void backfill(Exposition out, SchedulingStatistics all) {
    long passes = all.backfillCycleCount();
    out.gauge("backfilled_het_jobs", all.backfilledHetJobs());
    out.gauge("backfilled_jobs", all.backfilledJobs());
    out.gauge("last_backfilled_jobs", all.backfilledJobsLast());
    out.gauge("bf_active", all.backfillActive());
    out.gauge("bf_cycle_cnt", passes);
    out.gauge("bf_cycle_last", all.backfillCycleLast());
    out.gauge("bf_cycle_max", all.backfillCycleMax());
    out.gauge("bf_cycle_tot", all.backfillCycleSum());
    out.gauge("bf_mean_cycle", Diagnostics.mean(all.backfillCycleSum(), passes));
    out.gauge("bf_last_depth", all.backfillLastDepth());
    out.gauge("bf_depth_tot", all.backfillDepthSum());
    out.gauge("bf_depth_mean", Diagnostics.mean(all.backfillDepthSum(), passes));
    out.gauge("bf_last_depth_try", all.backfillLastDepthTry());
    out.gauge("bf_depth_try_tot", all.backfillDepthTrySum());
    out.gauge("bf_try_depth_mean", Diagnostics.mean(all.backfillDepthTrySum(), passes));
    out.gauge("bf_queue_len", all.backfillQueueLength());
    out.gauge("bf_queue_len_tot", all.backfillQueueLengthSum());
    out.gauge("bf_queue_len_mean", Diagnostics.mean(all.backfillQueueLengthSum(), passes));
    out.gauge("bf_table_size", all.backfillTableSize());
    out.gauge("bf_table_size_tot", all.backfillTableSizeSum());
    out.gauge("bf_mean_table_sz", Diagnostics.mean(all.backfillTableSizeSum(), passes));
    out.gauge("bf_when_last_cycle", all.backfillLastCycleTime());
    exits(out, "bf_exit_", BACKFILL_EXITS, all.backfillExits());
  }

  private static void exits(Exposition out, String prefix, List<String> reasons, Longs counts) {
    for (int i = 0; i < reasons.size(); i++) {
      out.gauge(prefix + reasons.get(i), counts.get(i));
    }
  }
}
