package baton.shadow.takeover.danger;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterState;
import baton.controller.model.Usage;
import baton.controller.rules.AccountingSettings;
import baton.importer.map.accounting.AccountingMap;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;

/**
 * Associations and QOS that were added since the takeover. A slurmctld that starts without slurmdbd
 * goes by the lists that it had saved, and drops the usage of all others.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/assoc_mgr.c.
 */
public final class NewerAccounts {
  private NewerAccounts() {}

  /**
   * What a start without slurmdbd would cost; empty if none of them has usage.
   *
   * @param kept the files that slurmctld had saved when the cluster was imported
   * @param release of the slurmctld that is to load
   */
  public static Optional<Danger> of(ClusterState state, StateSource kept, Release release) {
    if (!AccountingSettings.isOn(state.config())) {
      return Optional.empty();
    }
    Accounting saved =
        AccountingMap.of(
            List.of(), StateDirectory.of(kept, release).read(StateFormats.ASSOCIATIONS).records());
    long associations =
        state.usages().associations().values().stream()
            .filter(one -> isUsed(one.usage()) && !saved.associations().contains(one.association()))
            .count();
    long qos =
        state.usages().qos().values().stream()
            .filter(one -> isUsed(one.usage()) && !saved.qos().contains(one.qos()))
            .count();
    if (associations + qos == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Danger(
            List.of(),
            "without slurmdbd, slurmctld would forget the usage of what was added since"
                + " the takeover (associations: %d, QOS: %d)".formatted(associations, qos),
            "start slurmdbd and its database first"));
  }

  private static boolean isUsed(Usage usage) {
    return usage.billedSeconds() > 0 || usage.wallSeconds() > 0;
  }
}
