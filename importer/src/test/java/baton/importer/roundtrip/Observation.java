package baton.importer.roundtrip;

import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ShowFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.rules.EmulatedRelease;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.JobInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.JobInfoCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** What a migration must not change, by subject. */
final class Observation {
  private Observation() {}

  static Map<String, Object> of(ClusterState whole, Instant now) {
    ClusterState state = Unsaved.removedFrom(whole);
    int flags = ShowFlag.ALL.bit() | ShowFlag.DETAIL.bit();
    Requester root =
        new Requester(Uid.ROOT, Gid.of(0), true, EmulatedRelease.of(state.config()), flags, now);
    Map<String, Object> seen = new LinkedHashMap<>();
    for (Job job : state.jobs().values()) {
      seen.put("job " + job.id(), received(JobView.of(state, job, root), root.release()));
    }
    for (Reservation one : state.reservations().values()) {
      seen.put("reservation " + one.name(), ReservationAnswers.of(state, one, root));
    }
    for (NodeName node : state.nodes().keys()) {
      for (Holding held : state.holdingsOn(node)) {
        seen.put("holding of " + held.jobId() + " on " + node, held);
      }
    }
    Plan plan = Scheduler.plan(state, now, Budget.unlimited());
    for (JobStart start : plan.starts()) {
      seen.put(
          "start of " + start.jobId(), start.toBuilder().version(0).knownRivalStarts(0).build());
    }
    return seen;
  }

  /** Without the fields that the release does not have. */
  private static JobInfo received(JobInfo sent, Release release) {
    ByteBuf bytes = Unpooled.buffer();
    JobInfoCodec.encode(sent, new WireWriter(bytes), release);
    return JobInfoCodec.decode(new WireReader(bytes), release);
  }
}
