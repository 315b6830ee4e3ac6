package baton.controller.rules.partition;

import static baton.controller.model.flag.ShareMode.ALONE;
import static baton.controller.model.flag.ShareMode.APART;
import static baton.controller.model.flag.ShareMode.FOR_LABEL;
import static baton.controller.model.flag.ShareMode.FOR_TOPOLOGY;
import static baton.controller.model.flag.ShareMode.FOR_USER;
import static baton.controller.model.flag.ShareMode.SHARED;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.LinearFit;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;

/**
 * Whether a job shares its nodes, in the numbers and words of Slurm's clients: as it asked, or as
 * its partition has it.
 *
 * @param partition null if it is gone
 */
public record ShownSharing(JobRequest request, Partition partition) {
  private static final List<String> SHARED_WORDS = List.of("NO", "YES", "USER", "MCS", "TOPO");
  private static final List<String> OVERSUBSCRIBE_WORDS = List.of("NO", "YES", "OK");
  private static final List<String> EXCLUSIVE_WORDS = List.of("NO", "NODE", "USER", "MCS", "TOPO");

  /** For a job in the partition that it runs in, or waits for. */
  public static ShownSharing of(ClusterState state, Job job) {
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    JobRequest request = job.request();
    // once slurmctld has looked for a job's nodes, FORCE and EXCLUSIVE count as the job's own wish
    boolean tried =
        !job.allocation().isEmpty()
            || job.lastRunNodes() != 0
            || ((job.trialNodes() != 0 || job.hadEarlierTrial())
                && !Behaviour.WAITING_JOBS_KEEP_THEIR_SHARING.in(
                    EmulatedRelease.of(state.config())));
    if (tried && partition != null && state.facts().format().atLeast(Format.V5)) {
      int most = SharingAtStart.maxShare(state, job);
      if (SelectPlugin.isLinear(state.config())) {
        boolean shares =
            job.allocation().isEmpty()
                ? LinearFit.jobsPerNode(request, partition) > 1
                : job.allocation().get(0).oversubscribed();
        request = request.toBuilder().shareMode(shares ? SHARED : ALONE).build();
      } else if (isForced(most)) {
        request = request.toBuilder().shareMode(SHARED).build();
      } else if (most == 0 && request.shareMode() != FOR_TOPOLOGY) {
        request = request.toBuilder().shareMode(ALONE).build();
      }
    }
    return new ShownSharing(request, partition);
  }

  /**
   * True if a waiting job of this partition may show whether slurmctld has looked for its nodes.
   */
  public static boolean revealsTrial(ClusterConfig config, Partition partition) {
    return !Behaviour.WAITING_JOBS_KEEP_THEIR_SHARING.in(EmulatedRelease.of(config))
        && (SelectPlugin.isLinear(config)
            || partition.maxShare() == 0
            || isForced(partition.maxShare()));
  }

  private static boolean isForced(int most) {
    return OverSubscribeFlag.FORCE.isIn(most) && OverSubscribeFlag.jobCount(most) > 1;
  }

  /** Up to 25.11: 0 alone, 1 shared, 2 with the same user, 3 with the same label, or no say. */
  public int shared() {
    if (request.shareMode() == APART) {
      return ALONE;
    }
    int shared = request.shareMode();
    if (shared == NoVal.NO_VAL16 && partition != null) {
      int most = partition.maxShare();
      if (PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(partition.flags())) {
        shared = FOR_TOPOLOGY;
      } else if (PartitionFlag.EXCLUSIVE_USER.isIn(partition.flags())) {
        shared = FOR_USER;
      } else if (isForced(most)) {
        shared = SHARED;
      } else if (most == 0) {
        shared = ALONE;
      }
    }
    return shared;
  }

  public String sharedWord() {
    int shared = shared();
    return shared < SHARED_WORDS.size() ? SHARED_WORDS.get(shared) : "OK";
  }

  /** From 26.05: 0 no, 1 as the job asked for, 2 as the partition allows it. */
  public int oversubscribe() {
    if (request.shareMode() == SHARED) {
      return 1;
    }
    boolean open =
        request.shareMode() != ALONE && request.shareMode() != APART && partition != null;
    return open && partition.maxShare() > 1 ? 2 : 0;
  }

  public String oversubscribeWord() {
    return OVERSUBSCRIBE_WORDS.get(oversubscribe());
  }

  /** From 26.05: 0 none, 1 node, 2 user, 3 MCS label, 4 topology. */
  public int exclusive() {
    long flags = partition == null ? 0 : partition.flags();
    boolean topology = PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(flags);
    return switch (request.shareMode()) {
      case ALONE -> topology ? FOR_TOPOLOGY : 1;
      case SHARED -> 0;
      case FOR_USER, FOR_LABEL, FOR_TOPOLOGY -> request.shareMode();
      default -> topology ? FOR_TOPOLOGY : exclusiveByPartition(flags);
    };
  }

  private int exclusiveByPartition(long flags) {
    if (PartitionFlag.EXCLUSIVE_USER.isIn(flags)) {
      return FOR_USER;
    }
    return partition != null && partition.maxShare() == 0 ? 1 : 0;
  }

  public String exclusiveWord() {
    return EXCLUSIVE_WORDS.get(exclusive());
  }
}
