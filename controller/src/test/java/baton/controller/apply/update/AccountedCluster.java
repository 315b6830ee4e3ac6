package baton.controller.apply.update;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Association;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;

/**
 * Two nodes where associations, limits, QOS, wckeys and the limits of partitions are enforced.
 * Alice has the accounts a, b (whose default QOS is high) and bound (in partition main alone).
 */
final class AccountedCluster {
  static final QosId NORMAL = QosId.of(1);
  static final QosId HIGH = QosId.of(2);

  /** No association has it. */
  static final QosId SECRET = QosId.of(3);

  private static final int ENFORCED = 0xf;

  final Fixture cluster = Fixture.withNodes(2).accounted();

  AccountedCluster() {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config ->
        config
            .release("24.11")
            .accountingStorageEnforce(ENFORCED)
            .enforcePartLimits(1)
            .parameters(
                List.of(
                    Fixture.SLURMDBD, Parameter.builder().name("TrackWCKey").value("yes").build()))
            .partitions(
                List.of(
                    main,
                    like(main, "other").build(),
                    like(main, "short").maxTimeMinutes(10).build(),
                    like(main, "vip").allowQos("high").build())));
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .qos(List.of(qos(NORMAL, "normal"), qos(HIGH, "high"), qos(SECRET, "secret")))
            .wckeys(
                List.of(
                    Wckey.builder()
                        .id(WckeyId.of(1))
                        .name("w")
                        .user("alice")
                        .userId(Uid.of(2001))
                        .isDefault(true)
                        .build()))
            .associations(
                List.of(
                    alice(4, "a").isDefault(true).build(),
                    alice(5, "b").defaultQos(HIGH).build(),
                    alice(6, "bound").partition(PartitionName.of("main")).build()))
            .build());
  }

  /** The QOS that Alice may use in her default account from now on. */
  void allow(QosId... qos) {
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .associations(List.of(alice(4, "a").isDefault(true).qos(List.of(qos)).build()))
            .build());
  }

  Reply byRoot(JobId id, JobChanges.Builder changes) {
    return cluster
        .apply(
            UpdateJob.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .jobId(id)
                .changes(changes.build())
                .build())
        .reply();
  }

  private static Partition.Builder like(Partition main, String name) {
    return main.toBuilder().name(PartitionName.of(name)).flags(0);
  }

  private static Qos qos(QosId id, String name) {
    return Qos.builder().id(id).name(name).build();
  }

  private static Association.Builder alice(long id, String account) {
    return Association.builder()
        .id(AssociationId.of(id))
        .account(account)
        .user("alice")
        .userId(Uid.of(2001))
        .qos(List.of(NORMAL, HIGH));
  }
}
