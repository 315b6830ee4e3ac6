package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.model.flag.QosFlag;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Gives a {@link RandomCluster} accounts and QOS, whose limits change while jobs wait and run. */
public final class RandomAccounting {
  private static final long CPU = 1;
  private static final long MEMORY = 2;
  private static final long NODE = 4;
  private static final long LICENSE = 1001;
  private static final long GPU = 1002;
  private static final List<TresKind> TRES =
      List.of(
          TresKind.builder().id(CPU).type("cpu").build(),
          TresKind.builder().id(MEMORY).type("mem").build(),
          TresKind.builder().id(NODE).type("node").build(),
          TresKind.builder().id(5).type("billing").build(),
          TresKind.builder().id(LICENSE).type("license").name("cad").build(),
          TresKind.builder().id(GPU).type("gres").name("gpu").build());
  private static final List<String> QOS = List.of("normal", "high", "low", "shared");
  private static final List<String> ASKED_QOS =
      List.of("normal", "high", "low", "normal,high", "low,high", "low,normal,high");

  /** The account "team" is below "lab". Both users have both. */
  private static final List<Association> ASSOCIATIONS =
      List.of(
          account(1, 0, "root").build(),
          account(2, 1, "lab").build(),
          account(3, 2, "team").build(),
          account(4, 2, "lab").user("alice").userId(Uid.of(2001)).isDefault(true).build(),
          account(5, 2, "lab").user("bob").userId(Uid.of(2002)).isDefault(true).build(),
          account(6, 3, "team").user("alice").userId(Uid.of(2001)).build(),
          account(7, 3, "team").user("bob").userId(Uid.of(2002)).build());

  private final Random random;
  private final Fixture fixture;
  private final boolean hasBudgets;

  /**
   * @param hasBudgets whether to limit past usage and submissions too. Usage then never decays.
   */
  public RandomAccounting(RandomCluster cluster, Random random, boolean hasBudgets) {
    this.hasBudgets = hasBudgets;
    this.random = random;
    this.fixture = cluster.fixture();
    fixture.configure(this::enforce);
    fixture.apply(
        news()
            .tres(TRES)
            .qos(IntStream.range(0, QOS.size()).mapToObj(this::qos).toList())
            .associations(ASSOCIATIONS.stream().map(this::limited).toList())
            .build());
    cluster.letOwnersSubmit();
    cluster.addOptions(this::charge);
  }

  private static Association.Builder account(long id, long parent, String name) {
    return Association.builder()
        .id(AssociationId.of(id))
        .parentId(AssociationId.of(parent))
        .account(name)
        .qos(List.of(QosId.of(1), QosId.of(2), QosId.of(3)));
  }

  private ClusterConfig.Builder enforce(ClusterConfig.Builder config) {
    if (hasBudgets || oneIn(2)) {
      config
          .priorityType("priority/multifactor")
          .priority(config.priority().toBuilder().weightQos(1000).weightAge(100).build());
    }
    if (hasBudgets) {
      config.priority(config.priority().toBuilder().halfLifeSeconds(0).build());
    }
    int safe = hasBudgets && oneIn(2) ? EnforceFlag.SAFE.bit() : 0;
    if (oneIn(6)) {
      config.schedulerParameters("assoc_limit_stop");
    }
    return config
        .accountingStorageEnforce(
            EnforceFlag.ASSOCIATIONS.bit()
                | EnforceFlag.LIMITS.bit()
                | EnforceFlag.QOS.bit()
                | safe)
        .parameters(
            Stream.concat(config.parameters().stream(), Stream.of(Fixture.SLURMDBD)).toList())
        .partitions(config.partitions().stream().map(this::withQos).toList());
  }

  private Partition withQos(Partition partition) {
    return partition.toBuilder().qos(oneIn(3) ? any(QOS) : null).build();
  }

  private JobRequest.Builder charge(JobRequest.Builder request) {
    if (oneIn(8)) {
      request.timeLimitMinutes(NoVal.NO_VAL);
    }
    if (oneIn(4)) {
      request.shareMode(0);
    }
    if (oneIn(8)) {
      request.partitions(
          fixture.state().config().partitions().stream().map(Partition::name).toList());
    }
    return request.account(oneIn(3) ? "team" : "lab").qos(oneIn(2) ? any(ASKED_QOS) : null);
  }

  /** An administrator may set other limits, and move or free a job. */
  public void liveOn() {
    if (oneIn(3)) {
      fixture.apply(news().qos(List.of(qos(random.nextInt(QOS.size())))).build());
    }
    if (oneIn(3)) {
      fixture.apply(news().associations(List.of(limited(any(ASSOCIATIONS)))).build());
    }
    if (oneIn(8)) {
      fixture.configure(
          config -> config.partitions(config.partitions().stream().map(this::withQos).toList()));
    }
    for (Job job : List.copyOf(fixture.state().jobs().values())) {
      if (oneIn(12)) {
        fixture.apply(
            UpdateJob.builder()
                .time(fixture.now())
                .caller(Fixture.ROOT)
                .jobId(job.id())
                .changes(changes(job).build())
                .build());
      }
    }
  }

  private JobChanges.Builder changes(Job job) {
    JobChanges.Builder changes = JobChanges.builder();
    return switch (random.nextInt(5)) {
      case 0 -> changes.qos(any(ASKED_QOS));
      case 1 -> changes.account(any(List.of("lab", "team")));
      case 2 -> changes.partitions(any(fixture.state().config().partitions()).name().value());
      case 3 -> changes.timeLimitMinutes(1 + random.nextInt(300));
      default -> changes.minCpus(job.request().minCpus() + 1);
    };
  }

  private AccountingChanged.Builder news() {
    return AccountingChanged.builder().time(fixture.now());
  }

  private Qos qos(int index) {
    return Qos.builder()
        .id(QosId.of(index + 1L))
        .name(QOS.get(index))
        .priority(random.nextInt(3))
        .usageFactor(1)
        .flags(flag(QosFlag.OVER_PARTITION_QOS) | flag(QosFlag.DENY_ON_LIMIT))
        .groupJobs(jobs())
        .groupJobsAccrue(jobs())
        .maxJobsPerUser(jobs())
        .maxJobsPerAccount(jobs())
        .maxWallMinutesPerJob(wall())
        .groupTres(tres())
        .maxTresPerUser(tres())
        .maxTresPerAccount(tres())
        .maxTresPerJob(tres())
        .maxTresPerNode(tresOfNode())
        .minTresPerJob(leastTres())
        .groupTresRunMinutes(cpuMinutes())
        .maxTresMinutesPerJob(cpuMinutes())
        .groupTresMinutes(tresBudget())
        .groupWallMinutes(wallBudget())
        .groupSubmitJobs(submissions())
        .maxSubmitJobsPerUser(submissions())
        .maxSubmitJobsPerAccount(submissions())
        .build();
  }

  private Association limited(Association one) {
    Association.Builder next =
        one.toBuilder().groupJobs(jobs()).groupTres(tres()).groupTresRunMinutes(cpuMinutes());
    next.groupTresMinutes(tresBudget()).groupWallMinutes(wallBudget());
    next.groupSubmitJobs(submissions());
    if (one.user() != null) {
      next.maxJobs(jobs())
          .maxSubmitJobs(submissions())
          .maxJobsAccrue(jobs())
          .maxWallMinutesPerJob(wall())
          .maxTresPerJob(tres())
          .maxTresPerNode(tresOfNode())
          .maxTresMinutesPerJob(cpuMinutes());
    }
    return next.build();
  }

  private long flag(QosFlag flag) {
    return oneIn(5) ? flag.bit() : 0;
  }

  private long jobs() {
    return oneIn(10) ? any(List.of(0, 1, 1, 1, 2, 2, 3, 3)) : NoVal.INFINITE;
  }

  private long wall() {
    return oneIn(6) ? 10 + random.nextInt(200) : NoVal.INFINITE;
  }

  private TresAmounts tres() {
    if (!oneIn(5)) {
      return TresAmounts.NONE;
    }
    return TresAmounts.of(
        any(
            List.of(
                Map.of(CPU, 1L + random.nextInt(12)),
                Map.of(NODE, 1L + random.nextInt(3)),
                Map.of(MEMORY, 200L + random.nextInt(1500)),
                Map.of(any(List.of(GPU, GPU, LICENSE)), (long) random.nextInt(4)))));
  }

  private TresAmounts tresOfNode() {
    return oneIn(10)
        ? TresAmounts.of(any(List.of(Map.of(CPU, 2L), Map.of(CPU, 4L), Map.of(GPU, 1L))))
        : TresAmounts.NONE;
  }

  private TresAmounts leastTres() {
    return oneIn(12)
        ? TresAmounts.of(any(List.of(Map.of(CPU, 4L), Map.of(NODE, 2L), Map.of(GPU, 1L))))
        : TresAmounts.NONE;
  }

  private TresAmounts cpuMinutes() {
    return oneIn(15) ? TresAmounts.of(Map.of(CPU, 50L + random.nextInt(1000))) : TresAmounts.NONE;
  }

  private TresAmounts tresBudget() {
    return hasBudgets && oneIn(4)
        ? TresAmounts.of(Map.of(any(List.of(CPU, CPU, CPU, NODE, GPU)), 20L + random.nextInt(600)))
        : TresAmounts.NONE;
  }

  private long wallBudget() {
    return hasBudgets && oneIn(8) ? 10 + random.nextInt(300) : NoVal.INFINITE;
  }

  private long submissions() {
    return hasBudgets && oneIn(8) ? 1 + random.nextInt(12) : NoVal.INFINITE;
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
