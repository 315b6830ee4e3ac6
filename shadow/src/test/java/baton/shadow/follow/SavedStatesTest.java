package baton.shadow.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.PartitionInfo;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A StateSaveLocation that a real slurmctld wrote, and that goes on changing. */
class SavedStatesTest {
  private static final Path FIXTURES = Path.of("../importer/src/test/state");

  @TempDir private Path directory;
  private ClusterConfig config;
  private SavedStates saved;
  private final List<SavedStates.Found> found = new ArrayList<>();

  @BeforeEach
  void copyFixture() throws IOException {
    Path from = FIXTURES.resolve("24.11");
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(path -> !path.equals(from)).toList()) {
        Files.copy(file, directory.resolve(from.relativize(file).toString()));
      }
    }
    config = configOf(Release.V24_11);
    Files.setLastModifiedTime(directory.resolve("last_config_lite"), FileTime.fromMillis(1000));
    saved = new SavedStates(directory);
  }

  private static ClusterConfig configOf(Release release) {
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(64030));
    ConfOutcome.Loaded conf =
        assertInstanceOf(
            ConfOutcome.Loaded.class,
            SlurmConf.load(FIXTURES.resolve("slurm.conf"), release, host));
    return ClusterConfigs.of(conf.conf(), groups -> List.of(2001L));
  }

  private boolean look() {
    return saved.look(config, found::add);
  }

  private void touch(String file) throws IOException {
    Files.setLastModifiedTime(directory.resolve(file), FileTime.from(Instant.ofEpochSecond(5)));
  }

  @ParameterizedTest
  @EnumSource(Release.class)
  void isReadInEachRelease(Release release) {
    SavedStates states = new SavedStates(FIXTURES.resolve(release.label()));
    assertTrue(states.look(configOf(release), found::add));
    assertEquals(List.of(), found.getFirst().faults());
    assertTrue(found.getFirst().state().jobs().size() > 40);
  }

  @Test
  void isReadOnceForEachChange() throws IOException {
    assertTrue(look());
    assertTrue(look());
    assertEquals(1, found.size());
    assertEquals(45, found.get(0).state().jobs().size());
    assertEquals(List.of(), found.get(0).faults());
    touch("node_state");
    assertTrue(look());
    assertEquals(2, found.size());
  }

  @Test
  void partitionsThatWereSavedBeforeAReconfigurationAreSlurmConfs() throws IOException {
    Partition main = config.partitions().get(0);
    List<Partition> raised = new ArrayList<>(config.partitions());
    raised.set(0, main.toBuilder().maxTimeMinutes(77).build());
    config = config.toBuilder().partitions(raised).build();
    look();
    assertNotEquals(77, found.get(0).state().partitions().require(main.name()).maxTimeMinutes());
    Files.setLastModifiedTime(directory.resolve("part_state"), FileTime.fromMillis(1));
    look();
    assertEquals(77, found.get(1).state().partitions().require(main.name()).maxTimeMinutes());
  }

  @Test
  void limitsOfPartitionsThatAreNeverSavedAreTakenFromAnswers() {
    PartitionName main = config.partitions().get(0).name();
    List<PartitionInfo> told =
        List.of(PartitionInfo.builder().name(main.value()).maxMemoryPerCpu(3000).build());
    look();
    saved.know(told);
    look();
    assertEquals(3000, found.get(1).state().partitions().require(main).maxMemoryMiB());

    saved.know(told);
    look();
    assertEquals(2, found.size());
  }

  @Test
  void endedJobsOutliveTheirPartition() throws IOException {
    look();
    Files.delete(directory.resolve("part_state"));
    config = config.toBuilder().partitions(List.of()).build();
    look();
    List<JobId> ended =
        found.get(0).state().jobs().values().stream()
            .filter(JobLifecycle::isCompleted)
            .map(Job::id)
            .toList();
    assertFalse(ended.isEmpty());
    assertEquals(ended, List.copyOf(found.get(1).state().jobs().keys()));
  }

  /** Without them no job of a site with accounting would start in the replay. */
  @Test
  void whatATakeoverWouldReadIsKnown() throws IOException {
    Parameter storage =
        Parameter.builder()
            .name("AccountingStorageType")
            .value("accounting_storage/slurmdbd")
            .build();
    config = config.toBuilder().parameters(List.of(storage)).build();
    look();
    ClusterState state = found.get(0).state();
    assertFalse(state.accounting().associations().isEmpty());
    assertFalse(state.reservations().isEmpty());
    assertFalse(state.triggers().isEmpty());
    assertEquals(1, state.crontabs().size());
    Files.delete(directory.resolve("assoc_mgr_state"));
    assertFalse(look(), "no account is known, and no job would start");
  }

  @Test
  void jobsThatDidNotChangeAreKeptOnce() throws IOException {
    look();
    touch("job_state");
    look();
    ClusterState first = found.get(0).state();
    for (Job job : found.get(1).state().jobs().values()) {
      assertSame(first.jobs().require(job.id()), job);
    }
  }

  /** As in the first minutes after slurmctld's first start. */
  @Test
  void partitionsThatWereNeverSavedAreThoseOfSlurmConf() throws IOException {
    Files.delete(directory.resolve("part_state"));
    assertTrue(look());
    assertEquals(config.partitions().size(), found.get(0).state().partitions().size());
    Files.createFile(directory.resolve("part_state.old"));
    touch("job_state");
    assertFalse(look(), "it is just being replaced");
  }

  @Test
  void aReconfigurationIsSeenAtOnce() throws IOException {
    assertEquals(Optional.empty(), saved.reconfiguredAt());
    touch("job_state");
    assertEquals(Optional.empty(), saved.reconfiguredAt());
    touch("last_config_lite");
    assertEquals(Optional.of(Instant.ofEpochSecond(5)), saved.reconfiguredAt());
    assertEquals(Optional.empty(), saved.reconfiguredAt());
  }

  @Test
  void aFileThatIsJustBeingReplacedIsReadLater() throws IOException {
    look();
    Path file = directory.resolve("job_state");
    Path aside = directory.resolve("job_state.new");
    Files.move(file, aside);
    assertFalse(look());
    assertEquals(1, found.size());
    Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
    touch("job_state");
    assertTrue(look());
    assertEquals(2, found.size());
  }

  @Test
  void scriptsAreReadWhereSlurmctldKeepsThem() {
    look();
    Job job =
        found.get(0).state().jobs().values().stream()
            .filter(one -> "script".equals(one.request().name()))
            .findFirst()
            .orElseThrow();
    byte[] read = saved.script(job.request().script()).orElseThrow();
    String script = new String(read, StandardCharsets.UTF_8);
    assertTrue(script.startsWith("#!/bin/sh\n#SBATCH -J script\n"), script);
  }
}
