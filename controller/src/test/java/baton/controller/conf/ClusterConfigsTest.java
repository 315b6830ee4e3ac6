package baton.controller.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeDefinition;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Longs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterConfigsTest {
  private static final String MINIMAL =
      "ClusterName=c\nSlurmctldHost=h\nSlurmUser=root\nNodeName=n1\nPartitionName=p Nodes=n1\n";

  private static final String WITH_GPUS =
      """
      ClusterName=test
      SlurmctldHost=ctl
      NodeName=n1 Gres=gpu:2
      PartitionName=main Nodes=ALL DefCPUPerGPU=2 DefMemPerGPU=300
      """;

  @TempDir Path directory;

  private ClusterConfig config(String text) {
    return ClusterConfigs.of(SampleConf.loaded(directory, text), groups -> List.of());
  }

  /** Users would be locked out by a start while LDAP is down. */
  @Test
  void membersThatCannotBeLookedUpStayAsTheClusterKnowsThem() {
    SlurmConf conf =
        SampleConf.loaded(
            directory,
            """
            ClusterName=c
            SlurmctldHost=h
            SlurmUser=root
            NodeName=n1
            PartitionName=p Nodes=n1 AllowGroups=chem
            PartitionName=q Nodes=n1
            """);
    ClusterConfig known = ClusterConfigs.of(conf, groups -> List.of(7L));
    ClusterConfig unknown =
        ClusterConfigs.of(
            conf,
            groups -> {
              throw new NameServiceFailure("planted");
            });
    assertTrue(KnownMembers.areUnknown(unknown.partitions().get(0)));
    assertTrue(KnownMembers.areSame(known, unknown));
    ClusterState state = ClusterState.empty().with(known.partitions().get(0));
    assertEquals(known, KnownMembers.complete(unknown, state));
    assertEquals(unknown, KnownMembers.complete(unknown, ClusterState.empty()));
  }

  /** The configuration fitted no entry of the log, and the controller never became ready. */
  @Test
  void membersOfAHugeGroupAreLookedUpOnceAndLeftOutWhereThereIsNoRoom() {
    String partitions = "PartitionName=%s Nodes=n1 AllowGroups=staff\n".repeat(2);
    SlurmConf conf = SampleConf.loaded(directory, WITH_GPUS + partitions.formatted("p", "q"));
    List<List<String>> asked = new ArrayList<>();
    ClusterConfig config =
        ClusterConfigs.of(
            conf,
            groups -> {
              asked.add(groups);
              return LongStream.range(1000, 1_200_000).boxed().toList();
            });
    assertEquals(List.of(List.of("staff")), asked);
    assertEquals(
        List.of(false, false, true),
        KnownMembers.fitted(config).partitions().stream().map(KnownMembers::areUnknown).toList());
  }

  @Test
  void genericResourcesWithoutTheirTypeAreNone() {
    assertNull(config(WITH_GPUS).nodes().get(0).gres());
    assertEquals("gpu:2", config(WITH_GPUS + "GresTypes=gpu\n").nodes().get(0).gres());
  }

  /** As slurm.h numbers them, which those who enforce them go by. */
  @Test
  void limitsOfAllPartitionsOrOfAny() {
    assertEquals(0, config(WITH_GPUS).enforcePartLimits());
    assertEquals(1, config(WITH_GPUS + "EnforcePartLimits=ALL\n").enforcePartLimits());
    assertEquals(2, config(WITH_GPUS + "EnforcePartLimits=ANY\n").enforcePartLimits());
  }

  @Test
  void defaultsOfJobsWithGpus() {
    assertEquals(
        "DefCpuPerGPU=2,DefMemPerGPU=300", config(WITH_GPUS).partitions().get(0).jobDefaults());
  }

  /** Zero turns the cluster's default off, so it differs from a missing key. */
  @Test
  void defaultsOfJobsWithGpusMayBeZero() {
    ClusterConfig config = config(MINIMAL + "PartitionName=q DefCpuPerGPU=0 DefMemPerGPU=0\n");
    assertNull(config.partitions().get(0).jobDefaults());
    assertEquals("DefCpuPerGPU=0,DefMemPerGPU=0", config.partitions().get(1).jobDefaults());
  }

  private static final String IN_A_CLOUD =
      WITH_GPUS + "GresTypes=gpu\nNodeName=c[1-2] CPUs=8 Gres=gpu:3 State=CLOUD\n";

  /** Nodes that are there tell of theirs. */
  @Test
  void gresConfIsReadForNodesOfACloud() {
    SampleConf.write(
        directory,
        "gres.conf",
        """
        # a comment
        AutoDetect=off
        NodeName=c1 Name=gpu Type=a100 File=/dev/nvidia[0-1],/dev/nvidia3  Cores=0-3
        Name=gpu   MultipleFiles=/dev/a,/dev/b  CPUs=4-7
        Name=tape Count=7
        Name=fan File=/dev/fan Flags=CountOnly
        """);
    List<NodeDefinition> nodes = config(IN_A_CLOUD).nodes();
    assertEquals(
        List.of("a100 3 0-3/null 1 4-7", "null 1 4-7", ""),
        nodes.stream().map(ClusterConfigsTest::devices).toList());
  }

  @Test
  void gresConfIsReadForAllNodesThatPowerSavingMayStop() {
    SampleConf.write(directory, "gres.conf", "Name=gpu Type=a100 File=/dev/nvidia[0-1]\n");
    String conf = WITH_GPUS + "GresTypes=gpu\nNodeName=g1 CPUs=8 Gres=gpu:2\n";
    assertEquals("", devices(config(conf).nodes().get(0)));
    assertEquals("a100 2 null", devices(config(conf + "ResumeProgram=/sbin/up\n").nodes().get(0)));
  }

  private static String devices(NodeDefinition node) {
    return node.gresLines().stream()
        .map(line -> line.type() + " " + line.count() + " " + line.cores())
        .collect(Collectors.joining("/"));
  }

  @Test
  void whatIsWrongInGresConfIsTold() {
    SampleConf.write(directory, "gres.conf", "NodeName=c[1 Name=gpu File=/dev/nvidia0\n");
    ConfOutcome outcome = SampleConf.load(directory, IN_A_CLOUD);
    List<String> problems = SampleConf.problems(directory, outcome);
    assertTrue(
        problems.stream().anyMatch(one -> one.startsWith("gres.conf:1: warning: ")),
        problems::toString);
    assertTrue(outcome instanceof ConfOutcome.Loaded, "it is refused");
  }

  @Test
  void aPartitionKnowsTheIdsOfItsGroups() {
    String line = "PartitionName=p Nodes=n1 AllowGroups=root,no-such-group\n";
    ClusterConfig config =
        ClusterConfigs.of(SampleConf.loaded(directory, WITH_GPUS + line), new SystemGroups());
    assertEquals(Longs.of(0), config.partitions().get(1).allowGids());
  }

  /** Nodes that took over a minute to boot were set down, and their jobs failed. */
  @Test
  void numbersMayBeUnlimitedOrHaveASuffix() {
    ClusterConfig config =
        config(MINIMAL + "ResumeTimeout=UNLIMITED\nDefMemPerGPU=4k\nResvOverRun=UNLIMITED\n");

    assertEquals(65_535, PowerSettings.RESUME_TIMEOUT_SECONDS.in(config));
    assertTrue(PowerSettings.RESUME_TIMEOUT_IS_INFINITE.in(config));
    assertEquals(4096, Settings.DEF_MEM_PER_GPU_MIB.in(config));
    assertEquals(365, Settings.RESV_OVER_RUN.in(config).toDays());
  }

  @Test
  void aLeadingZeroMeansOctal() {
    ClusterConfig config = config(MINIMAL + "ResumeTimeout=0600\nResvOverRun=010\n");

    assertEquals(384, PowerSettings.RESUME_TIMEOUT_SECONDS.in(config));
    assertEquals(8, Settings.RESV_OVER_RUN.in(config).toMinutes());
  }

  /** Baton 0.2.0 accepted these lines, so they must not keep a controller from starting. */
  @ParameterizedTest
  @CsvSource({
    "PreemptExemptTime=2h, PreemptExemptTime=2h is not a valid time",
    "DefMemPerNode=UNLIMITED, DefMemPerNode=UNLIMITED is more than any node has",
    "DefMemPerCPU=INFINITE, DefMemPerCPU=UNLIMITED is more than any node has",
    "PartitionName=q DefMemPerNode=UNLIMITED, DefMemPerNode=UNLIMITED is more than any node has"
  })
  void aUselessValueGetsAWarning(String line, String warning) {
    ConfOutcome outcome = SampleConf.load(directory, MINIMAL + line + "\n");

    assertInstanceOf(ConfOutcome.Loaded.class, outcome);
    String problems = String.join("\n", SampleConf.problems(directory, outcome));
    assertTrue(problems.startsWith("slurm.conf:6: warning: " + warning), problems);
  }

  @Test
  void defaultsOfPowerSavingAreThoseThatScontrolShows() {
    SlurmConf conf = SampleConf.loaded(directory, MINIMAL);
    for (Setting<Long> setting :
        List.of(
            PowerSettings.RESUME_RATE,
            PowerSettings.SUSPEND_RATE,
            PowerSettings.RESUME_TIMEOUT_SECONDS,
            PowerSettings.SUSPEND_TIMEOUT_SECONDS)) {
      assertEquals(
          conf.values().number(setting.name(), conf.release()),
          setting.in(config(MINIMAL)),
          setting.name());
    }
  }
}
