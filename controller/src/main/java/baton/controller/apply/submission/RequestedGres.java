package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.gres.GresCheck;
import baton.controller.rules.partition.DefaultPartition;
import java.util.stream.Stream;

/** Checks the generic resources of a new or updated job, with what its partitions allow. */
public final class RequestedGres {
  private RequestedGres() {}

  public static GresCheck.Checked check(Change change, JobRequest asked) {
    boolean whole =
        change.follows(JobRule.WHOLE_NODES_MAY_HAVE_SPARE_DEVICES)
            && asked.tresPerTask() != null
            && mayGetWholeNodes(change.state(), asked);
    return GresCheck.of(change.config(), asked, change.facts().format(), whole);
  }

  private static boolean mayGetWholeNodes(ClusterState state, JobRequest asked) {
    Stream<Partition> partitions =
        asked.partitions().isEmpty()
            ? Stream.ofNullable(DefaultPartition.among(state.partitions()))
            : asked.partitions().stream().flatMap(name -> state.partitions().get(name).stream());
    return asked.shareMode() == 0 || partitions.anyMatch(one -> one.maxShare() == 0);
  }
}
