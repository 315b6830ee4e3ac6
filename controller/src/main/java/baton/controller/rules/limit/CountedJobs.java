package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.JobSums;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.protocol.type.Uid;
import java.util.HashMap;
import java.util.Map;

/** How many jobs there are of a QOS, a user, an account or below one, by whom they count for. */
record CountedJobs(Accounting accounting, JobSums sums, Map<PartitionName, QosId> partitions) {

  /** All that have not ended. */
  static CountedJobs submitted(ClusterState state) {
    return in(state, state.index().unfinished());
  }

  /** Those of them that have started. */
  static CountedJobs running(ClusterState state) {
    return in(state, state.index().running());
  }

  private static CountedJobs in(ClusterState state, JobSums sums) {
    Map<PartitionName, QosId> limited = new HashMap<>();
    if (state.facts().format().atLeast(Format.V5)) {
      for (Partition one : state.partitions().values()) {
        state.accounting().qos(one.qos()).ifPresent(qos -> limited.put(one.name(), qos.id()));
      }
    }
    return new CountedJobs(state.accounting(), sums, limited);
  }

  long of(Qos qos) {
    return sums.all(one -> isOf(one, qos));
  }

  long of(Qos qos, Uid user) {
    long sum = 0;
    for (Association one : accounting.of(user)) {
      sum += sums.of(one.id(), jobs -> isOf(jobs, qos));
    }
    return sum;
  }

  long of(Qos qos, String account) {
    return account == null ? 0 : sums.of(account, one -> isOf(one, qos));
  }

  /** Those of an association alone. */
  long of(AssociationId id) {
    return sums.of(id, any -> true);
  }

  /** Those of an association that limits them, and of all below it. */
  long below(AssociationId top) {
    return sums.below(top);
  }

  private boolean isOf(CountedFor one, Qos qos) {
    return one.qos().equals(qos.id())
        || one.partitions().stream().anyMatch(name -> qos.id().equals(partitions.get(name)));
  }
}
