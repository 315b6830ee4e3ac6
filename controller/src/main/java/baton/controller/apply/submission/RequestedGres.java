package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GresCheck;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.partition.DefaultPartition;
import baton.protocol.error.SlurmError;
import java.util.stream.Stream;

/** Checks the generic resources of a new or updated job, with what its partitions allow. */
public final class RequestedGres {
  private RequestedGres() {}

  public static GresCheck.Checked check(Change change, JobRequest asked) {
    if (RequestFlag.ONE_TASK_PER_SHARING.isIn(asked.bitFlags())
        && !SelectTypeParameter.MULTIPLE_SHARING_GRES_PJ.isIn(
            change.config().selectTypeParameters())
        && change.follows(FitRule.SHARES_GO_BY_TASK)) {
      return new GresCheck.Checked(asked, SlurmError.ESLURM_INVALID_GRES);
    }
    if (SelectPlugin.isLinear(change.config())
        && change.follows(FitRule.LINEAR_HAS_ITS_OWN_FIT)
        && !GresRequest.read(asked).map(LinearFit::supports).orElse(true)) {
      return new GresCheck.Checked(asked, SlurmError.ESLURM_UNSUPPORTED_GRES);
    }
    boolean whole =
        change.follows(FitRule.WHOLE_NODES_MAY_HAVE_SPARE_DEVICES)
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
