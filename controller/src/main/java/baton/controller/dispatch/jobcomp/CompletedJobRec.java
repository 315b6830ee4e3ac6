package baton.controller.dispatch.jobcomp;

import baton.controller.lua.JobRec;
import baton.controller.lua.LuaFields;
import baton.controller.model.ClusterState;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.type.Release;
import java.time.Instant;

/**
 * The {@code job_rec} of jobcomp.lua. Most fields are those that job_submit.lua sees. The others
 * come from the record, because the cluster may have changed since the job ended.
 */
final class CompletedJobRec {
  private static final LuaFields<CompletedJob> RECORDED =
      new LuaFields<CompletedJob>()
          .add("gres_req", done -> done.record().requestedTres())
          .add("job_state", done -> stateWithFlags(done.record()))
          .add("nodes", done -> done.record().nodes())
          .add("partition", CompletedJobRec::partitions)
          .add("qos", done -> done.record().qos())
          .add("resizing", done -> done.record().resized() ? 1 : 0)
          .add("total_cpus", done -> done.record().totalCpus())
          .add("total_nodes", done -> done.record().totalNodes())
          .add("tres_alloc_str", done -> done.record().allocatedTresIds())
          .add("tres_fmt_alloc_str", done -> done.record().allocatedTres())
          .add("tres_fmt_req_str", done -> done.record().requestedTres())
          .add("tres_req_str", done -> done.record().requestedTresIds());

  private final CompletedJob completed;
  private final JobRec job;
  private final Release release;

  CompletedJobRec(ClusterState state, CompletedJob completed, Instant now) {
    this.completed = completed;
    this.job = new JobRec(state, completed.job(), now, completed::script);
    this.release = EmulatedRelease.of(state.config());
  }

  /** Null for a field that is unset or unknown. */
  Object read(String field) {
    return RECORDED.has(field, release)
        ? RECORDED.read(completed, field, release)
        : JobRec.FIELDS.read(job, field, release);
  }

  private static String partitions(CompletedJob done) {
    return TierOrder.asText(done.job(), done.record().nodes() != null);
  }

  private static long stateWithFlags(JobCompRecord record) {
    if (record.resized()) {
      return record.state().value() | JobFlag.RESIZING.bit();
    } else if (record.state() == JobState.PENDING) {
      return JobFlag.REQUEUE.bit();
    }
    return record.state().value() | (record.nodeCount() > 0 ? JobFlag.COMPLETING.bit() : 0);
  }
}
