package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two jobs of one CPU on a node of four cores. A plus stands for --oversubscribe. */
final class SharingSeparationTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @CsvSource({
    "22.05, main, force, PENDING",
    "22.05, main+, force, PENDING",
    "22.05, force, main, PENDING",
    "22.05, force, force, RUNNING",
    "22.05, force, yes+, RUNNING",
    "22.05, yes, yes+, PENDING",
    "22.05, yes+, yes, RUNNING",
    "22.05, main, yes, RUNNING",
    "22.05, yes, main, PENDING",
    "24.11, yes, main, RUNNING",
    "24.11, yes+, main, PENDING",
    "26.05, main, force, PENDING",
    "26.05, main, one, PENDING",
    "26.05, one, main, RUNNING",
    "26.05, one, force, RUNNING"
  })
  void freeCoresAreNotEnough(String release, String first, String second, JobState expected) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config ->
        config
            .release(release)
            .partitions(
                List.of(
                    main,
                    like(main, "yes", 2),
                    like(main, "force", 0x8002),
                    like(main, "one", 0x8001))));
    assertEquals(JobState.RUNNING, scheduled(first));
    assertEquals(expected, scheduled(second));
  }

  @ParameterizedTest
  @CsvSource({
    "0x8002, EEE, 2",
    "0x8002, ppEp, 4",
    "0x8002, EpE, 2",
    "0x8002, Eppppp, 5",
    "0x8001, Ep, 1",
    "2, Ep, 1"
  })
  void forceOverridesExclusive(int maxShare, String exclusiveOrPlain, int running) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(
        config -> config.partitions(List.of(main.toBuilder().maxShare(maxShare).build())));
    for (int i = 0; i < exclusiveOrPlain.length(); i++) {
      JobId id =
          cluster.accepted(Fixture.batch().shareMode(exclusiveOrPlain.charAt(i) == 'E' ? 0 : 1));
      cluster.schedule();
      assertEquals(i < running ? JobState.RUNNING : JobState.PENDING, cluster.job(id).state());
    }
  }

  @ParameterizedTest
  @CsvSource({"0x8001, 0x8002, RUNNING", "1, 0x8001, PENDING"})
  void aRunningJobKeepsTheModeOfItsStart(int before, int after, JobState expected) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config -> config.partitions(List.of(like(main, "main", before))));
    assertEquals(JobState.RUNNING, scheduled("main"));
    cluster.configure(config -> config.partitions(List.of(like(main, "main", after))));
    assertEquals(expected, scheduled("main"));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 0x8002, PENDING", "24.11, 0x8002, PENDING", "24.11, 2, RUNNING"})
  void aLaterForceKeepsOtherPartitionsOff(String release, int after, JobState expected) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(
        config -> config.release(release).partitions(List.of(main, like(main, "other", 1))));
    assertEquals(JobState.RUNNING, scheduled("other"));
    cluster.configure(config -> config.partitions(List.of(main, like(main, "other", after))));
    assertEquals(expected, scheduled("main"));
  }

  @ParameterizedTest
  @CsvSource({"false, 10, 32", "false, 100, 10", "true, 10, 0"})
  void onlyMemoryOrAPlainJobKeepsAnArrayFromFillingEveryRow(
      boolean plainJob, long memoryMiB, long running) {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config -> config.partitions(List.of(main, like(main, "force", 0x8008))));
    if (plainJob) {
      assertEquals(JobState.RUNNING, scheduled("main"));
    }
    cluster.accepted(
        Fixture.batch()
            .partitions(List.of(PartitionName.of("force")))
            .memoryMiB(memoryMiB)
            .arrayIndexes("1-40"));
    cluster.schedule();
    assertEquals(
        running,
        cluster.state().jobs().values().stream()
            .filter(job -> JobArrays.isTask(job) && job.state() == JobState.RUNNING)
            .count());
  }

  private static Partition like(Partition main, String name, int maxShare) {
    return main.toBuilder().name(PartitionName.of(name)).flags(0).maxShare(maxShare).build();
  }

  private JobState scheduled(String where) {
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .partitions(List.of(PartitionName.of(where.replace("+", ""))))
                .shareMode(where.endsWith("+") ? ShareMode.SHARED : ShareMode.UNSET));
    cluster.schedule();
    return cluster.job(id).state();
  }
}
