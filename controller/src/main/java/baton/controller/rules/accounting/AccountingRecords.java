package baton.controller.rules.accounting;

import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.CoordinatedAccount;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.message.AccountingClusterResource;
import baton.protocol.message.AccountingResource;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.QosRecord;
import baton.protocol.message.TresRecord;
import baton.protocol.message.UserDetail;
import baton.protocol.message.WckeyRecord;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** slurmdbd's records in the model's terms. */
public final class AccountingRecords {
  private static final long LICENSE = 1;
  private static final long WHOLE = 100;

  /** slurmdb.h SLURMDB_RES_FLAG_ABSOLUTE: parts of clusters are numbers, and not hundredths. */
  private static final long ABSOLUTE = 1;

  public static final long NOBODY = NoVal.NO_VAL;

  /** Where the numbers of what a site counts itself begin; no resource. */
  private static final String OFFSET = "dynamic_offset";

  /** Numbers from here on are given out as clusters ask for more to be counted. */
  private static final long FIRST_OTHER = 1000;

  /** Those that every cluster has by their numbers, then the others by name. */
  private static final Comparator<TresRecord> AS_CLIENTS_SEE_THEM =
      Comparator.<TresRecord>comparingLong(record -> Math.min(record.id(), FIRST_OTHER))
          .thenComparing(TresRecord::type)
          .thenComparing(TresRecord::name, Comparator.nullsFirst(Comparator.naturalOrder()));

  private AccountingRecords() {}

  public static List<TresKind> tres(List<TresRecord> records) {
    return records.stream()
        .filter(record -> !OFFSET.equals(record.type()))
        .sorted(AS_CLIENTS_SEE_THEM)
        .map(one -> TresKind.builder().id(one.id()).type(one.type()).name(one.name()).build())
        .toList();
  }

  public static Association of(AssociationRecord record, long uid) {
    boolean ofUser = record.user() != null && !record.user().isEmpty();
    return Association.builder()
        .id(AssociationId.of(record.id()))
        .parentId(AssociationId.of(record.parentId()))
        .account(record.account())
        .user(ofUser ? record.user() : null)
        .userId(Uid.of(uid))
        .partition(
            record.partition() == null || record.partition().isEmpty()
                ? null
                : PartitionName.of(record.partition()))
        .isDefault(record.isDefault() == 1)
        .comment(record.comment())
        .flags(record.flags())
        .lineage(record.lineage())
        .left(record.left())
        .shares(record.sharesRaw())
        .priority(record.priority())
        .defaultQos(QosId.of(record.defaultQosId()))
        .qos(qos(record.qosIds()))
        .groupJobs(record.groupJobs())
        .groupJobsAccrue(record.groupJobsAccrue())
        .groupSubmitJobs(record.groupSubmitJobs())
        .groupWallMinutes(record.groupWall())
        .groupTres(amounts(record.groupTres()))
        .groupTresMinutes(amounts(record.groupTresMinutes()))
        .groupTresRunMinutes(amounts(record.groupTresRunMinutes()))
        .maxJobs(record.maxJobs())
        .maxJobsAccrue(record.maxJobsAccrue())
        .maxSubmitJobs(record.maxSubmitJobs())
        .maxWallMinutesPerJob(record.maxWallPerJob())
        .maxTresPerJob(amounts(record.maxTresPerJob()))
        .maxTresPerNode(amounts(record.maxTresPerNode()))
        .maxTresMinutesPerJob(amounts(record.maxTresMinutesPerJob()))
        .maxTresRunMinutes(amounts(record.maxTresRunMinutes()))
        .minPriorityThreshold(record.minPriorityThreshold())
        .build();
  }

  public static Qos of(QosRecord record) {
    BitString preempts = record.preemptBitmap();
    return Qos.builder()
        .id(QosId.of(record.id()))
        .name(record.name())
        .description(record.description())
        .flags(record.flags())
        .priority(record.priority())
        .usageFactor(record.usageFactor())
        .usageThreshold(record.usageThreshold())
        .limitFactor(record.limitFactor())
        .graceSeconds(record.graceTime())
        .preempts(
            preempts == null
                ? qos(record.preemptNames())
                : preempts.indices().mapToObj(QosId::of).toList())
        .preemptMode(record.preemptMode())
        .preemptExemptSeconds(record.preemptExemptTime())
        .groupJobs(record.groupJobs())
        .groupJobsAccrue(record.groupJobsAccrue())
        .groupSubmitJobs(record.groupSubmitJobs())
        .groupWallMinutes(record.groupWall())
        .groupTres(amounts(record.groupTres()))
        .groupTresMinutes(amounts(record.groupTresMinutes()))
        .groupTresRunMinutes(amounts(record.groupTresRunMinutes()))
        .maxJobsPerAccount(record.maxJobsPerAccount())
        .maxJobsPerUser(record.maxJobsPerUser())
        .maxJobsAccruePerAccount(record.maxJobsAccruePerAccount())
        .maxJobsAccruePerUser(record.maxJobsAccruePerUser())
        .maxSubmitJobsPerAccount(record.maxSubmitJobsPerAccount())
        .maxSubmitJobsPerUser(record.maxSubmitJobsPerUser())
        .maxWallMinutesPerJob(record.maxWallPerJob())
        .maxTresPerJob(amounts(record.maxTresPerJob()))
        .maxTresPerNode(amounts(record.maxTresPerNode()))
        .maxTresPerAccount(amounts(record.maxTresPerAccount()))
        .maxTresPerUser(amounts(record.maxTresPerUser()))
        .maxTresMinutesPerJob(amounts(record.maxTresMinutesPerJob()))
        .maxTresRunMinutesPerAccount(amounts(record.maxTresRunMinutesPerAccount()))
        .maxTresRunMinutesPerUser(amounts(record.maxTresRunMinutesPerUser()))
        .minTresPerJob(amounts(record.minTresPerJob()))
        .minPriorityThreshold(record.minPriorityThreshold())
        .build();
  }

  public static AccountingUser of(UserDetail record, long uid) {
    List<CoordinatedAccount> coordinates =
        record.coordinatedAccounts() == null
            ? List.of()
            : record.coordinatedAccounts().stream()
                .map(one ->
                    CoordinatedAccount.builder()
                        .account(one.name())
                        .direct(one.direct() == 1)
                        .build())
                .toList();
    return AccountingUser.builder()
        .name(record.name())
        .userId(Uid.of(uid))
        .adminLevel(record.adminLevel())
        .defaultAccount(record.defaultAccount())
        .defaultWckey(record.defaultWckey())
        .coordinates(coordinates)
        .build();
  }

  public static Wckey of(WckeyRecord record, long uid) {
    return Wckey.builder()
        .id(WckeyId.of(record.id()))
        .name(record.name())
        .user(record.user())
        .userId(Uid.of(uid))
        .isDefault(record.isDefault() == 1)
        .build();
  }

  private static List<QosId> qos(List<String> ids) {
    return ids == null
        ? List.of()
        : ids.stream()
            .filter(id -> id.matches("[0-9]{1,10}"))
            .map(id -> QosId.of(Long.parseLong(id)))
            .sorted()
            .toList();
  }

  private static TresAmounts amounts(String text) {
    return text == null ? null : TresAmounts.of(text);
  }

  /** The cluster's parts of licences: so many of them, or hundredths. */
  public static List<RemoteLicense> licenses(List<AccountingResource> all, String cluster) {
    List<RemoteLicense> licenses = new ArrayList<>();
    for (AccountingResource one : all == null ? List.<AccountingResource>of() : all) {
      AccountingClusterResource part = part(one, cluster);
      if (one.type() != LICENSE || part == null) {
        continue;
      }
      boolean absolute = (one.flags() & ABSOLUTE) != 0;
      long total = absolute ? part.allowed() : one.count() * part.allowed() / WHOLE;
      licenses.add(
          RemoteLicense.builder()
              .name(one.name() + "@" + one.server())
              .total(total)
              .elsewhere(Math.max(0, one.count() - total))
              .lastConsumed(one.lastConsumed())
              .lastUpdate(one.lastUpdate() == 0 ? null : Instant.ofEpochSecond(one.lastUpdate()))
              .build());
    }
    return licenses;
  }

  private static AccountingClusterResource part(AccountingResource one, String cluster) {
    if (one.cluster() != null && cluster.equals(one.cluster().cluster())) {
      return one.cluster();
    }
    return (one.clusters() == null ? List.<AccountingClusterResource>of() : one.clusters())
        .stream().filter(part -> cluster.equals(part.cluster())).findFirst().orElse(null);
  }
}
