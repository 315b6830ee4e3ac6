package baton.importer;

import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterState;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.protocol.message.AssociationManagerResponse;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.AssociationWithUsage;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.LicenseInfoResponse;
import baton.protocol.message.QosRecord;
import baton.protocol.message.QosWithUsage;
import baton.protocol.message.TresRecord;
import baton.protocol.message.UserRecord;
import baton.protocol.message.WckeyRecord;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.SavedTres;
import baton.protocol.state.SavedUsage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;

/**
 * Users, accounts, QOS and the licences of slurmdbd as slurmctld told them to a client. It saves
 * them every five minutes only; this is what it goes by at the moment.
 */
public final class QueriedAccounting {
  private final AssociationManagerResponse told;
  private final List<AssociationRecord> associations;
  private final List<QosRecord> qos;
  private final List<RemoteLicense> licenses;

  /**
   * @param told the answer to a question for all associations, users and QOS
   * @param licenses the answer to a question for all licences
   */
  public QueriedAccounting(AssociationManagerResponse told, LicenseInfoResponse licenses) {
    this.licenses =
        licenses.licenses().stream()
            .filter(one -> one.remote() != 0)
            .map(QueriedAccounting::remote)
            .toList();
    this.told = told;
    this.associations = told.associations().stream().map(AssociationWithUsage::record).toList();
    this.qos = told.qos().stream().map(QosWithUsage::record).toList();
  }

  private static RemoteLicense remote(LicenseInfo told) {
    return RemoteLicense.builder()
        .name(told.name())
        .total(told.total())
        .lastConsumed(told.lastConsumed())
        .deficit(told.lastDeficit())
        .lastUpdate(told.lastUpdate() == 0 ? null : Instant.ofEpochSecond(told.lastUpdate()))
        .build();
  }

  /** A state with the licences that slurmdbd keeps. */
  ClusterState withLicenses(ClusterState state) {
    return state.toBuilder()
        .facts(state.facts().toBuilder().remoteLicenses(licenses).build())
        .build();
  }

  /** Whether both say the same but for what was used meanwhile. */
  public boolean hasSameRecords(QueriedAccounting other) {
    return other != null
        && associations.equals(other.associations)
        && qos.equals(other.qos)
        && licenses.equals(other.licenses)
        && Objects.equals(told.users(), other.told.users());
  }

  /** The files of slurmctld with this in the place of what it saved some minutes ago. */
  StateFiles in(StateFiles saved) {
    Map<String, Long> tres = tres(saved.tres().records());
    return new StateFiles(
        saved.clusterName(),
        saved.nodes(),
        saved.partitions(),
        saved.reservations(),
        saved.triggers(),
        saved.tres(),
        with(saved.associations(), List.of(section(saved.associations().records()))),
        with(
            saved.associationUsage(),
            told.associations().stream()
                .filter(one -> isSet(one.record().user()))
                .map(one ->
                    usage(
                        tres,
                        one.record().id(),
                        one.usageRaw(),
                        one.usageTresRaw(),
                        one.groupUsedWall()))
                .toList()),
        with(
            saved.qosUsage(),
            told.qos().stream()
                .map(one ->
                    usage(
                        tres,
                        one.record().id(),
                        one.usageRaw(),
                        one.usageTresRaw(),
                        one.groupUsedWall()))
                .toList()));
  }

  private static <H, R> StateFile<H, R> with(StateFile<H, R> file, List<R> records) {
    return new StateFile<>(file.path(), file.release(), file.header(), records, records.size());
  }

  private static boolean isSet(String text) {
    return text != null && !text.isEmpty();
  }

  /** Keys of accounting are not told. */
  private AccountingSection section(List<AccountingSection> saved) {
    List<WckeyRecord> keys = new ArrayList<>();
    for (AccountingSection section : saved) {
      if (section.wckeys() != null) {
        keys.addAll(section.wckeys());
      }
    }
    List<UserRecord> users = told.users() == null ? List.of() : told.users();
    return AccountingSection.builder()
        .qos(qos)
        .users(users)
        .associations(associations)
        .wckeys(keys)
        .build();
  }

  /** The numbers of resources by the names that clients are told. */
  private static Map<String, Long> tres(List<SavedTres> saved) {
    Map<String, Long> numbers = new HashMap<>();
    for (SavedTres all : saved) {
      for (TresRecord one : all.tres()) {
        String name = isSet(one.name()) ? one.type() + "/" + one.name() : one.type();
        numbers.put(name, one.id());
      }
    }
    return numbers;
  }

  private SavedUsage usage(
      Map<String, Long> numbers, long id, String billed, List<String> seconds, double wall) {
    StringJoiner used = new StringJoiner(",");
    for (int i = 0; seconds != null && i < seconds.size() && i < told.tresNames().size(); i++) {
      Long number = numbers.get(told.tresNames().get(i));
      if (number != null) {
        used.add(number + "=" + seconds.get(i));
      }
    }
    return SavedUsage.builder()
        .id(id)
        .usageRaw(billed)
        .usageTresRaw(used.toString())
        .groupUsedWall((long) wall)
        .build();
  }

  /** Fair share as slurmctld has it: it is worked out anew every PriorityCalcPeriod only. */
  Usages ranked(Usages usages) {
    Usages ranked = usages;
    for (AssociationWithUsage one : told.associations()) {
      AssociationId id = AssociationId.of(one.record().id());
      // only Fair Tree tells a factor, and never 0
      if (isSet(one.record().user()) && one.fairShareFactor() > 0) {
        AssociationUsage used =
            usages
                .associations()
                .get(id)
                .orElse(AssociationUsage.builder().association(id).build());
        ranked = ranked.with(used.toBuilder().fairShare(one.fairShareFactor()).build());
      }
    }
    return ranked;
  }
}
