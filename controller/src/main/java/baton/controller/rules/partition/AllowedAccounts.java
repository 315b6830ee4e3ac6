package baton.controller.rules.partition;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.Arrays;

/**
 * Partitions that are for some accounts or QOS only: AllowAccounts, AllowQos and their opposites.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/partition_mgr.c.
 */
final class AllowedAccounts {
  private AllowedAccounts() {}

  /** Why the partition is not for a job; null if it is. */
  static JobReason reason(ClusterState state, Partition partition, CountedFor whose) {
    if (!AccountingSettings.isOn(state.config())) {
      return null;
    }
    if (qosText(state, partition, whose) != null) {
      return JobReason.QOS_NOT_ALLOWED;
    }
    return accountReason(state, partition, whose);
  }

  /** The same for its account alone. */
  static JobReason accountReason(ClusterState state, Partition partition, CountedFor whose) {
    return AccountingSettings.isOn(state.config())
            && (partition.allowAccounts() != null || partition.denyAccounts() != null)
            && accountListsBind(state)
            && !isForAccount(state, partition, whose)
        ? notForAccount(state)
        : null;
  }

  private static boolean accountListsBind(ClusterState state) {
    return AccountingSettings.enforcesAssociations(state.config())
        || (state.facts().format().atLeast(Format.V5)
            && !Behaviour.ACCOUNT_LISTS_NEED_ENFORCEMENT.in(EmulatedRelease.of(state.config())));
  }

  private static JobReason notForAccount(ClusterState state) {
    return Behaviour.ACCOUNTS_ARE_NOT_NAMED.in(EmulatedRelease.of(state.config()))
        ? JobReason.PARTITION_CONFIG
        : JobReason.ACCOUNT_NOT_ALLOWED;
  }

  /** The same as an error. */
  static SlurmError error(JobReason reason) {
    return reason == JobReason.QOS_NOT_ALLOWED
        ? SlurmError.ESLURM_INVALID_QOS
        : SlurmError.ESLURM_INVALID_ACCOUNT;
  }

  /** What is wrong with the job's QOS, in slurmctld's words; null for nothing. */
  static String qosText(ClusterState state, Partition partition, CountedFor whose) {
    String allowed = partition.allowQos();
    String denied = partition.denyQos();
    Qos qos = state.accounting().qos().get(whose.qos()).orElse(null);
    if (allowed != null) {
      String name = partition.name().value();
      if (qos == null) {
        return "Job's QOS not known, so it can't use this partition (%s allows %s)"
            .formatted(name, allowed);
      }
      return isAmong(allowed, qos.name())
          ? null
          : "Job's QOS not permitted to use this partition (%s allows %s not %s)"
              .formatted(name, allowed, qos.name());
    }
    return denied != null && qos != null && isAmong(denied, qos.name())
        ? "Job's QOS not permitted to use this partition (%s denies %s including %s)"
            .formatted(partition.name().value(), denied, qos.name())
        : null;
  }

  /** What slurmctld 22.05 says of a job whose account is not let in; null from 23.02 on. */
  static String accountText(ClusterState state, Partition partition, CountedFor whose) {
    Association association =
        state.accounting().associations().get(whose.association()).orElse(null);
    if (association == null
        || Behaviour.ACCOUNTS_ARE_NOT_NAMED.in(EmulatedRelease.of(state.config()))) {
      return null;
    }
    boolean allows = partition.allowAccounts() != null;
    return "Job's account not permitted to use this partition (%s %s %s %s %s)"
        .formatted(
            partition.name().value(),
            allows ? "allows" : "denies",
            allows ? partition.allowAccounts() : partition.denyAccounts(),
            allows ? "not" : "including",
            association.account());
  }

  private static boolean isForAccount(ClusterState state, Partition partition, CountedFor whose) {
    Accounting accounting = state.accounting();
    boolean allBelow =
        Behaviour.ACCOUNT_LISTS_MEAN_ALL_BELOW.in(EmulatedRelease.of(state.config()))
            || !state.facts().format().atLeast(Format.V5);
    Association one = accounting.associations().get(whose.association()).orElse(null);
    if (one == null) {
      // where associations are enforced, such a job waits for another reason
      return partition.allowAccounts() == null
          || AccountingSettings.enforcesAssociations(state.config());
    }
    String allowed = partition.allowAccounts();
    String denied = partition.denyAccounts();
    boolean isListed = false;
    while (one != null) {
      isListed |= isAmong(allowed == null ? denied : allowed, one.account());
      one = allBelow ? accounting.above(one) : null;
    }
    return allowed == null ? !isListed : isListed;
  }

  private static boolean isAmong(String names, String name) {
    return names != null
        && Arrays.stream(names.split(",")).anyMatch(one -> one.trim().equalsIgnoreCase(name));
  }
}
