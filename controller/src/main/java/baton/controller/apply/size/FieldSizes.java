package baton.controller.apply.size;

import baton.controller.command.Command;
import baton.controller.command.CreateStep;
import baton.controller.command.NotifyJob;
import baton.controller.command.PartitionChanges;
import baton.controller.command.RebootNodes;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SetTriggers;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.command.UpdateReservation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.StepRequest;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.HostList;
import java.util.regex.Pattern;

/** How long the texts and lists of a command may be, for {@link CommandSize}. Pure; any thread. */
final class FieldSizes {
  private static final int MOST_TRIGGERS = 100;

  /** So many characters that are only kept weigh 1. */
  static final int CHARACTERS = 32;

  /** Of one command, where a name that is looked up weighs 1: some seconds of work. */
  static final long MOST_WEIGHT = 10_000_000;

  /** Reading generic resources takes the square of their number. */
  private static final int GRES = 4 << 10;

  static final int WORDS = 64 << 10;
  static final int TEXT = 1 << 20;

  /** A list that is kept as it was written may have so many names more than twice the nodes. */
  private static final int SPARE_NAMES = 1024;

  private static final Pattern ALL = Pattern.compile("(?i)\\bALL(?=[\\s,]|$)");

  private FieldSizes() {}

  /** The texts that slurmctld has no limit for; the others are judged before the log. */
  static boolean fits(JobRequest asked) {
    return fit(
            WORDS,
            asked.batchFeatures(),
            asked.container(),
            asked.containerId(),
            asked.nodeCounts(),
            asked.originCluster(),
            asked.responseHost(),
            asked.selinuxContext(),
            asked.x11MagicCookie(),
            asked.x11Target())
        && fit(TEXT, asked.adminComment());
  }

  static boolean fits(ClusterState state, Command command) {
    if (command instanceof CreateStep step) {
      return fits(state.config(), step.request());
    }
    if (command instanceof NotifyJob notice) {
      return fit(TEXT, notice.text());
    }
    if (command instanceof SetTriggers set) {
      return set.triggers().size() <= MOST_TRIGGERS
          && set.triggers().stream()
              .allMatch(one -> fit(WORDS, one.program()) && isShort(state, one.resource()));
    }
    if (command instanceof UpdateNodes nodes) {
      long each =
          length(nodes.gres())
              + length(nodes.features(), nodes.featuresActive(), nodes.topology()) / 8
              + length(
                      nodes.reason(),
                      nodes.comment(),
                      nodes.extra(),
                      nodes.instanceId(),
                      nodes.instanceType())
                  / CHARACTERS;
      return fit(GRES, nodes.gres())
          && fit(WORDS, nodes.features(), nodes.featuresActive(), nodes.topology())
          && fit(
              TEXT,
              nodes.reason(),
              nodes.comment(),
              nodes.extra(),
              nodes.instanceId(),
              nodes.instanceType())
          && nodes.nodes().size() * each <= MOST_WEIGHT;
    }
    if (command instanceof RebootNodes nodes) {
      return nodes.nodes().size() * length(nodes.reason()) / CHARACTERS <= MOST_WEIGHT;
    }
    if (command instanceof UpdatePartition partition) {
      return fits(partition.changes()) && areFew(state, partition.changes().nodes());
    }
    return !(command instanceof UpdateReservation reservation) || fits(reservation.changes());
  }

  private static boolean fits(ClusterConfig config, StepRequest asked) {
    long line = SchedulerParameters.MAX_SUBMIT_LINE_SIZE.in(config);
    return fit(
            GRES,
            asked.cpusPerTres(),
            asked.memoryPerTres(),
            asked.tresPerStep(),
            asked.tresPerNode(),
            asked.tresPerSocket(),
            asked.tresPerTask())
        && fit(
            WORDS,
            asked.host(),
            asked.name(),
            asked.network(),
            asked.features(),
            asked.container(),
            asked.containerId(),
            asked.tresBind(),
            asked.tresFrequency(),
            asked.workDir(),
            asked.standardError(),
            asked.standardInput(),
            asked.standardOutput())
        // slurmctld 22.05 has no limit, and a shell passes twice the usual one
        && fit(Math.max(line, 2L * TEXT), asked.submitLine());
  }

  private static boolean fits(PartitionChanges wanted) {
    return fit(
            WORDS,
            wanted.billingWeights(),
            wanted.jobDefaults(),
            wanted.qos(),
            wanted.alternate(),
            wanted.topology())
        && fit(
            TEXT,
            wanted.allocNodes(),
            wanted.allowAccounts(),
            wanted.allowGroups(),
            wanted.allowQos(),
            wanted.denyAccounts(),
            wanted.denyQos());
  }

  private static boolean fits(ReservationChanges wanted) {
    return fit(GRES, wanted.gres())
        && fit(
            WORDS,
            wanted.name(),
            wanted.features(),
            wanted.licenses(),
            wanted.burstBuffer(),
            wanted.allowedPartitions(),
            wanted.qos())
        && fit(TEXT, wanted.users(), wanted.accounts(), wanted.groups(), wanted.comment());
  }

  /** A partition's list is expanded item by item, so the limits of a host list do not bound it. */
  private static boolean areFew(ClusterState state, String list) {
    if (length(list) <= SPARE_NAMES) {
      return true;
    }
    long alls = ALL.matcher(list).results().count();
    return HostList.extent(list).hosts() > 0 && alls * state.nodes().size() <= MOST_WEIGHT;
  }

  /** For a list that is kept as it was written, and read in every plan or answer. */
  static boolean isShort(ClusterState state, String list) {
    long most = 2L * state.nodes().size() + SPARE_NAMES;
    return HostList.extent(list).hosts() <= most && length(list) <= most * 2 * CHARACTERS;
  }

  static long length(String... texts) {
    long sum = 0;
    for (String text : texts) {
      sum += text == null ? 0 : text.length();
    }
    return sum;
  }

  static boolean fit(long most, String... texts) {
    for (String text : texts) {
      if (text != null && text.length() > most) {
        return false;
      }
    }
    return true;
  }
}
