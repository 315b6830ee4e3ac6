package baton.importer;

import baton.controller.command.AccountingChanged;
import baton.controller.command.ImportState;
import baton.controller.model.Accounting;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.QosUsage;
import baton.controller.model.RemoteLicense;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.AccountingDifference;
import baton.importer.map.accounting.AccountingMap;
import baton.importer.map.accounting.UsageMap;
import baton.importer.map.trigger.TriggerMap;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.state.StateFormats;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.DecayState;
import baton.protocol.state.ReservationStateHeader;
import baton.protocol.state.SavedTrigger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What slurmctld had saved beside jobs, nodes, partitions and reservations.
 *
 * @param accounting users, accounts and QOS, in parts of a bounded size; none without slurmdbd, as
 *     for usage
 * @param counters the last part of an import, as far as these files tell it
 */
record AuxiliaryState(
    List<AccountingChanged> accounting,
    List<AssociationUsage> associationUsage,
    List<QosUsage> qosUsage,
    ImportState counters) {

  static AuxiliaryState of(StateDirectory directory, StateFiles files, ClusterState configured) {
    boolean accounted = AccountingSettings.isOn(configured.config());
    Optional<DecayState> decay =
        accounted ? directory.header(StateFormats.DECAY) : Optional.empty();
    ImportState counters =
        ImportState.builder()
            .lastReservationId(
                files.reservations().header().map(ReservationStateHeader::lastSuffix).orElse(0L))
            .clusterNumber(directory.clusterName().map(name -> name.id().orElse(0)).orElse(0))
            .usageCountedAt(decay.map(DecayState::lastRan).map(AuxiliaryState::time).orElse(null))
            .usageResetAt(decay.map(DecayState::lastReset).map(AuxiliaryState::time).orElse(null))
            .triggers(TriggerMap.taken(files.triggers().records()))
            .lastTriggerId(
                files.triggers().records().stream()
                    .mapToLong(SavedTrigger::triggerId)
                    .max()
                    .orElse(0))
            .suspendExclusions(PowerExceptions.imported(files.nodes(), configured.config()))
            .last(true)
            .build();
    return accounted
        ? new AuxiliaryState(
            lists(files, configured),
            UsageMap.ofAssociations(files.associationUsage().records()),
            UsageMap.ofQos(files.qosUsage().records()),
            counters)
        : new AuxiliaryState(List.of(), List.of(), List.of(), counters);
  }

  private static List<AccountingChanged> lists(StateFiles files, ClusterState configured) {
    Instant now = configured.facts().now();
    List<AccountingSection> sections = files.associations().records();
    List<AccountingChanged> lists =
        new ArrayList<>(
            AccountingDifference.between(
                Accounting.NONE, AccountingMap.of(files.tres().records(), sections), now));
    List<RemoteLicense> licenses =
        AccountingMap.licenses(sections, configured.config().clusterName());
    if (!licenses.isEmpty()) {
      lists.add(
          AccountingChanged.builder().time(now).licensesTold(true).licenses(licenses).build());
    }
    return lists;
  }

  private static Instant time(long seconds) {
    return seconds == 0 ? null : Instant.ofEpochSecond(seconds);
  }
}
