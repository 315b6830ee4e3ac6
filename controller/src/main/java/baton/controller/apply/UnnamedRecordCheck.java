package baton.controller.apply;

import baton.controller.command.AccountingChanged;
import baton.controller.command.ApplyPlan;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.ImportState;
import baton.controller.command.JobStart;
import baton.controller.command.SetMachines;
import baton.controller.command.SetTriggers;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateReservation;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EventTrigger;
import baton.controller.model.HeldGres;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Reservation;
import baton.controller.model.SavedFile;
import baton.controller.model.TresKind;
import baton.controller.model.Wckey;
import baton.controller.model.machine.GroupSecret;
import java.util.List;
import java.util.function.Function;

/**
 * Whether a command brings records without a name of their own. Nobody sends one: slurm.conf,
 * slurmdbd and the files of slurmctld name what they have. The layouts would let it pass, and the
 * state could not be kept.
 */
final class UnnamedRecordCheck {
  private UnnamedRecordCheck() {}

  static boolean isIn(Command command) {
    if (command instanceof Configure configure) {
      return isIn(configure.config());
    }
    if (command instanceof AccountingChanged changed) {
      return isIn(changed);
    }
    if (command instanceof SetMachines machines) {
      return lacks(machines.secrets(), GroupSecret::name);
    }
    if (command instanceof SetTriggers triggers) {
      return lacks(triggers.triggers(), EventTrigger::program);
    }
    if (command instanceof UpdateReservation update) {
      return update.changes().parts().stream()
          .anyMatch(part -> part.node() == null || lacks(part.gres(), HeldGres::name));
    }
    if (command instanceof ApplyPlan plan) {
      return isIn(plan.starts());
    }
    if (command instanceof SubmitJob submission) {
      return isIn(submission.starts());
    }
    if (command instanceof SubmitHetJob submission) {
      return submission.components().stream().anyMatch(UnnamedRecordCheck::isIn);
    }
    if (command instanceof UpdateCrontab crontab) {
      return crontab.entries().stream().anyMatch(UnnamedRecordCheck::isIn);
    }
    return command instanceof ImportState part && isIn(part);
  }

  private static boolean isIn(List<JobStart> starts) {
    return starts.stream()
        .map(start -> start.allocation().nodes())
        .anyMatch(UnnamedRecordCheck::isAmong);
  }

  private static boolean isAmong(List<NodeAllocation> shares) {
    long nodes = shares.stream().map(NodeAllocation::node).distinct().count();
    return nodes < shares.size()
        || lacks(shares, NodeAllocation::node)
        || !shares.stream().allMatch(NodeResources::namesCores)
        || shares.stream().anyMatch(share -> lacks(share.gres(), HeldGres::name));
  }

  private static boolean isIn(ClusterConfig config) {
    long nodes = config.nodes().stream().map(NodeDefinition::name).distinct().count();
    return nodes < config.nodes().size()
        || lacks(config.nodes(), NodeDefinition::name)
        || lacks(config.partitions(), Partition::name)
        || lacks(config.parameters(), Parameter::name);
  }

  private static boolean isIn(AccountingChanged changed) {
    return lacks(changed.tres(), TresKind::type)
        || lacks(changed.qos(), Qos::name)
        || lacks(changed.users(), AccountingUser::name)
        || lacks(changed.associations(), Association::account)
        || lacks(changed.wckeys(), Wckey::name)
        || lacks(changed.licenses(), RemoteLicense::name);
  }

  private static boolean isIn(ImportState part) {
    return lacks(part.nodes(), Node::name)
        || part.nodes().stream().anyMatch(node -> lacks(node.gres(), NodeGres::name))
        || lacks(part.partitions(), Partition::name)
        || lacks(part.reservations(), Reservation::name)
        || lacks(part.triggers(), EventTrigger::program)
        || lacks(part.files(), SavedFile::path)
        || part.accounting().stream().anyMatch(UnnamedRecordCheck::isIn);
  }

  private static <T> boolean lacks(List<T> records, Function<T, Object> name) {
    return records.stream().anyMatch(one -> name.apply(one) == null);
  }
}
