package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Association;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans for jobs whose whole nodes exceed a limit, on as many busy nodes. Such jobs do not block
 * their partition, so a plan selects nodes for each.
 */
final class AtALikelyLimit {
  private static final int LIMITS = 0x3;
  private static final AssociationId ROOT = AssociationId.of(1);

  private AtALikelyLimit() {}

  static List<Event> events() {
    return List.of(
        planned("sched/backfill"), planned("sched/builtin"), beforeMaintenance(), onDrainedNode());
  }

  /** select/linear checks the limits of jobs that need a drained node. */
  private static Event onDrainedNode() {
    return Event.ofAll(
        "a plan for jobs whose drained node exceeds a limit",
        size -> {
          Fixture cluster = Events.cluster(size).accounted();
          List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
          nodes.set(0, nodes.get(0).toBuilder().features("rare").build());
          cluster.configure(config ->
              config.nodes(nodes).selectType("select/linear").accountingStorageEnforce(LIMITS));
          cluster.setNode(nodes.get(0).name(), NodeFlag.DRAIN.bit());
          limitJobs(cluster, 1);
          JobId last = null;
          for (int i = 0; i < size; i++) {
            last = cluster.accepted(Fixture.batch().features("rare").timeLimitMinutes(10 + i));
          }
          cluster.schedule();
          assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(last).reason());
          return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
        });
  }

  /** Release 22.05 checks the limits of jobs that a reservation postpones. */
  private static Event beforeMaintenance() {
    return Event.ofAll(
        "a plan before maintenance for jobs whose whole nodes exceed a limit",
        size -> {
          Fixture cluster = Events.cluster(size).accounted();
          cluster.createReservation(WithReservations.maintenance(cluster));
          cluster.configure(config ->
              config
                  .release("22.05")
                  .schedulerType("sched/backfill")
                  .schedulerParameters("bf_max_job_test=10")
                  .accountingStorageEnforce(LIMITS));
          limitJobs(cluster, 1);
          JobId last = null;
          for (int i = 0; i < size; i++) {
            last = cluster.accepted(exclusive().timeLimitMinutes(10 + i));
          }
          cluster.schedule();
          assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(last).reason());
          return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
        });
  }

  private static Event planned(String scheduler) {
    return Event.ofAll(
        "a plan under " + scheduler + " for jobs whose whole nodes exceed a limit",
        size -> {
          Fixture cluster = Events.cluster(size).accounted();
          cluster.configure(
              config -> config.schedulerType(scheduler).accountingStorageEnforce(LIMITS));
          limitJobs(cluster, Integer.MAX_VALUE);
          cluster.accepted(exclusive().minNodes(size).minCpus(size));
          cluster.schedule();
          limitJobs(cluster, 1);
          JobId last = null;
          for (int minutes = 1; minutes <= size; minutes++) {
            last = cluster.accepted(exclusive().timeLimitMinutes(minutes));
          }
          cluster.schedule();
          assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(last).reason());
          return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
        });
  }

  private static JobRequest.Builder exclusive() {
    return Fixture.batch().shareMode(ShareMode.ALONE);
  }

  private static void limitJobs(Fixture cluster, int cpus) {
    Association alice =
        Association.builder()
            .id(AssociationId.of(2))
            .parentId(ROOT)
            .account("root")
            .user("alice")
            .userId(Fixture.ALICE.uid())
            .isDefault(true)
            .maxTresPerJob(TresAmounts.of("1=" + cpus))
            .build();
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .tres(List.of(TresKind.builder().id(1).type("cpu").build()))
            .associations(List.of(Association.builder().id(ROOT).account("root").build(), alice))
            .build());
  }
}
