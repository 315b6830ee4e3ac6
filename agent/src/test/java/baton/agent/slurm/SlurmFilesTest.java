package baton.agent.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.agent.Machinery;
import baton.agent.group.Roster;
import baton.agent.host.HostPaths;
import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.model.machine.ConfStamp;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.SiteFile;
import baton.controller.model.machine.SiteFiles;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.SlurmVersion;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlurmFilesTest {
  private static final MachineRole[] BOTH = {MachineRole.CONTROLLER, MachineRole.NODE};

  private static List<String> lines(Roster roster, String file) {
    return SlurmFiles.of(roster).get(file).lines().toList();
  }

  @Test
  void controllersAndNodesComeFromTheirRoles() {
    List<String> conf =
        lines(
            Machinery.roster(
                Machinery.settings(),
                Machinery.machine(1, BOTH),
                Machinery.machine(2, MachineRole.LOGIN),
                Machinery.machine(3, MachineRole.NODE)
                    .gres("Name=gpu Count=4 File=/dev/nvidia[0-3]")),
            "slurm.conf");
    assertTrue(conf.contains("ClusterName=c1"));
    assertTrue(conf.contains("SlurmctldHost=n1(10.99.0.1)"));
    assertTrue(conf.contains("GresTypes=gpu"));
    assertTrue(conf.contains("NodeName=n1 NodeAddr=10.99.0.1 CPUs=2 RealMemory=1000"));
    assertTrue(conf.contains("NodeName=n3 NodeAddr=10.99.0.3 CPUs=2 RealMemory=1000 Gres=gpu:4"));
    assertEquals(2, conf.stream().filter(line -> line.startsWith("NodeName=")).count());
  }

  @Test
  void aConfigurationWithoutAControllerIsNone() {
    Roster roster = Machinery.roster(Machinery.settings(), Machinery.machine(1, MachineRole.NODE));
    assertThrows(IllegalStateException.class, () -> SlurmFiles.of(roster));
  }

  @Test
  void nodesAreThereByRoleOrByTheSitesLines() {
    Machine.Builder alone = Machinery.machine(1, MachineRole.CONTROLLER);
    assertFalse(SlurmFiles.hasNodes(Machinery.roster(Machinery.settings(), alone)));
    assertTrue(
        SlurmFiles.hasNodes(
            Machinery.roster(Machinery.settings().slurmConf("nodename = x[1-9]\r\n"), alone)));
    assertTrue(
        SlurmFiles.hasNodes(
            Machinery.roster(Machinery.settings(), alone, Machinery.machine(2, MachineRole.NODE))));
  }

  @Test
  void whatTheSiteSaysGoesFirst() {
    Machine.Builder first = Machinery.machine(1, BOTH);
    List<String> conf =
        lines(
            Machinery.roster(
                Machinery.settings()
                    .slurmConf(
                        "proctracktype = proctrack/linuxproc\r\nPartitionName=x Nodes=n1\r\n"),
                first),
            "slurm.conf");
    assertFalse(conf.stream().anyMatch(line -> line.startsWith("ProctrackType=")));
    assertFalse(conf.stream().anyMatch(line -> line.startsWith("PartitionName=main")));
    assertTrue(conf.contains("PartitionName=x Nodes=n1"));
  }

  @Test
  void linesOfOthersInTheHostsFileStay() {
    String before = "127.0.0.1 localhost\n10.0.0.1 printer";
    String once = HostsFile.with(before, "10.99.0.1 n1\n");
    assertTrue(once.startsWith(before + "\n"));
    assertEquals(HostsFile.with(before, "10.99.0.2 n2\n"), HostsFile.with(once, "10.99.0.2 n2\n"));
  }

  @Test
  void aRebootedNodeReturnsToService() {
    assertTrue(
        lines(Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH)), "slurm.conf")
            .contains("ReturnToService=2"));
  }

  @Test
  void onlyNewClustersGiveOutMemory() {
    Machine.Builder[] nodes = {
      Machinery.machine(1, BOTH), Machinery.machine(2, BOTH).facts("CPUs=10 RealMemory=2000")
    };
    assertTrue(
        lines(Machinery.roster(Machinery.settings(), nodes), "slurm.conf")
            .containsAll(
                List.of(
                    "SelectTypeParameters=CR_Core",
                    "SlurmctldParameters=node_reg_mem_percent=98")));
    MachineSettings.Builder fresh = Machinery.settings().allocatesMemory(true);
    assertTrue(
        lines(Machinery.roster(fresh, nodes), "slurm.conf")
            .containsAll(
                List.of(
                    "NodeName=n1 NodeAddr=10.99.0.1 CPUs=2 RealMemory=980",
                    "SelectTypeParameters=CR_Core_Memory",
                    "DefMemPerCPU=196")));
    assertFalse(
        lines(Machinery.roster(fresh.slurmConf("DefMemPerNode=5"), nodes), "slurm.conf")
            .contains("DefMemPerCPU=196"));
  }

  @Test
  void anOlderClusterKeepsItsMemoryMarginBesideTheSitesParameters() {
    Map.of(
            "enable_configless",
            "node_reg_mem_percent=98,enable_configless",
            "node_reg_mem_percent=90",
            "node_reg_mem_percent=90")
        .forEach((own, written) -> {
          MachineSettings.Builder settings =
              Machinery.settings().slurmConf("SlurmctldParameters=" + own);
          assertTrue(
              lines(Machinery.roster(settings, Machinery.machine(1, BOTH)), "slurm.conf")
                  .contains("SlurmctldParameters=" + written));
        });
  }

  @Test
  void theSitesHostsMayBeInAnyEncoding(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("hosts"), "# Büro\n", StandardCharsets.ISO_8859_1);
    HostsFile.write(file, "10.99.0.1 n1\n");
    assertTrue(
        Files.readAllLines(file, StandardCharsets.ISO_8859_1)
            .containsAll(List.of("# Büro", "10.99.0.1 n1")));
  }

  @Test
  void onlyTheSitesOwnFilesAreKeptAsCopies(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("slurm.conf"), "ClusterName=site");
    Map<String, String> files =
        SlurmFiles.of(Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH)));
    ConfReconciler.write(files, directory);
    ConfReconciler.write(files, directory);
    assertEquals(
        "ClusterName=site", Files.readString(directory.resolve("slurm.conf.before-agent")));
    assertEquals(files.size() + 1, directory.toFile().list().length);
  }

  @Test
  void theStampChangesWithEveryInputOfTheFile() {
    Machine.Builder first = Machinery.machine(1, BOTH);
    List<Roster> rosters =
        List.of(
            Machinery.roster(Machinery.settings(), first),
            Machinery.roster(Machinery.settings().slurmConf("KillWait=5"), first),
            Machinery.roster(Machinery.settings().clusterName("other"), first),
            Machinery.roster(Machinery.settings().mesh("10.98.0.0/16"), first),
            Machinery.roster(Machinery.settings().allocatesMemory(true), first),
            Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH).host(9)),
            Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH).facts("CPUs=8")),
            Machinery.roster(
                Machinery.settings(), Machinery.machine(1, BOTH).gres("Name=gpu Count=1")),
            Machinery.roster(Machinery.settings(), first, Machinery.machine(2, MachineRole.NODE)),
            Machinery.roster(
                Machinery.settings(), first, Machinery.machine(2, MachineRole.CONTROLLER)));
    assertEquals(
        rosters.size(),
        rosters.stream()
            .map(roster -> ConfStamp.in(SlurmFiles.of(roster).get("slurm.conf")))
            .distinct()
            .count());
  }

  @Test
  void keysAndLoginMachinesCauseNoReload() {
    assertEquals(
        SlurmFiles.of(Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH))),
        SlurmFiles.of(
            Machinery.roster(
                Machinery.settings().version(99),
                Machinery.machine(1, BOTH).meshKey("other").endpoint("192.0.2.9"),
                Machinery.machine(2, MachineRole.LOGIN))));
  }

  @Test
  void wholeNodeSelectionGetsNoCoreParameter() {
    Roster roster =
        Machinery.roster(
            Machinery.settings().slurmConf("SelectType=select/linear"), Machinery.machine(1, BOTH));
    assertFalse(SlurmFiles.of(roster).get("slurm.conf").contains("CR_Core"));
  }

  @Test
  void aNameThatControllersListenOnKeepsItsAddress() {
    Roster roster =
        Machinery.roster(
            Machinery.settings(), Machinery.machine(1, BOTH), Machinery.machine(2, BOTH));
    assertEquals("10.99.0.2 n2\n", SlurmFiles.hosts(roster, List.of("N1:6900", "n22:6900")));
  }

  private static Map<String, String> withTopology(String... texts) {
    List<SiteFile> files =
        Stream.of(texts)
            .map(text ->
                SiteFile.builder()
                    .name("topology.conf")
                    .packed(SiteFiles.pack(text).orElseThrow())
                    .build())
            .toList();
    return SlurmFiles.of(
        Machinery.roster(
            Machinery.settings()
                .slurmConf("TopologyPlugin=topology/tree\nSlurmUser=root")
                .siteFiles(files),
            Machinery.machine(1, BOTH)));
  }

  @Test
  void anotherTopologyMakesAnotherStamp() {
    assertFalse(
        ConfStamp.in(withTopology("SwitchName=a").get("slurm.conf"))
            .equals(ConfStamp.in(withTopology("SwitchName=b").get("slurm.conf"))));
  }

  @Test
  void onlyDistributedFilesAreRemoved(@TempDir Path etc) throws IOException {
    Files.writeString(etc.resolve("helpers.conf"), "BootTime=1");
    ConfReconciler.write(withTopology("SwitchName=a\r\n"), etc);
    assertTrue(Files.readString(etc.resolve("topology.conf")).endsWith("\nSwitchName=a\n"));
    ConfReconciler.write(withTopology(), etc);
    assertFalse(Files.exists(etc.resolve("topology.conf")));
    assertEquals("BootTime=1", Files.readString(etc.resolve("helpers.conf")));
  }

  @Test
  void aFileThatSlurmdNeedsCannotBeRemoved(@TempDir Path etc, @TempDir Path trial)
      throws Exception {
    Files.writeString(etc.resolve("topology.conf"), "SwitchName=own Nodes=n1");
    assertEquals("own", checkedSwitch(withTopology(), etc, trial));
    Map<String, String> given = withTopology("SwitchName=given Nodes=n1");
    assertEquals("given", checkedSwitch(given, etc, trial));
    ConfReconciler.write(given, etc);
    assertThrows(IOException.class, () -> checkedSwitch(withTopology(), etc, trial));
  }

  @Test
  void whatOnlyOldReleasesAllowNeedsAnOldSlurmd(@TempDir Path etc) throws Exception {
    ConfReconciler.write(withTopology("SwitchName=top Nodes=n1"), etc);
    Path file = etc.resolve("slurm.conf");
    Files.writeString(
        file,
        "SelectType=select/linear\nSelectTypeParameters=CR_Memory\n",
        StandardOpenOption.APPEND);
    for (String installed : List.of("22.05.8", "23.11.4", "")) {
      assertEquals(Release.V23_11, ConfReconciler.read(file, "", installed).release());
    }
    for (String installed : List.of("24.05.1", "26.05.0", "99.05.0")) {
      assertThrows(StartRefused.class, () -> ConfReconciler.read(file, "", installed));
    }
    assertThrows(StartRefused.class, () -> ConfReconciler.read(file, "24.11.5", "22.05.8"));
    assertEquals(Release.V23_11, ConfReconciler.read(file, "23.11.4", "26.05.0").release());
  }

  @Test
  void aControllersReleaseIsThatOfItsSettingsOrElseOfItsData(@TempDir Path data) throws Exception {
    Roster controller = Machinery.roster(Machinery.settings(), Machinery.machine(1, BOTH));
    assertEquals("", ConfReconciler.emulated(controller, paths(data, Map.of())));
    SlurmVersion.remember(data, "24.11.5");
    assertEquals("24.11.5", ConfReconciler.emulated(controller, paths(data, Map.of())));
    HostPaths set = paths(data, Map.of("slurm-version", "23.11.4"));
    assertEquals("23.11.4", ConfReconciler.emulated(controller, set));
  }

  @Test
  void aFormerControllersReleaseIsIgnored(@TempDir Path data) throws Exception {
    Roster node = Machinery.roster(Machinery.settings(), Machinery.machine(1, MachineRole.NODE));
    SlurmVersion.remember(data, "22.05.8");
    assertEquals(
        "", ConfReconciler.emulated(node, paths(data, Map.of("slurm-version", "22.05.8"))));
  }

  private static HostPaths paths(Path data, Map<String, String> settings) {
    return HostPaths.DEBIAN.withSettings(
        key -> Optional.ofNullable(key.equals("data") ? data.toString() : settings.get(key)));
  }

  private static String checkedSwitch(Map<String, String> files, Path etc, Path trial)
      throws Exception {
    ConfReconciler.stage(files, etc, trial);
    SlurmConf conf = LoadedConfiguration.quietly(trial.resolve("slurm.conf"), Release.NEWEST);
    ConfReconciler.requirePluginFiles(conf);
    return conf.topologies().get(0).units().get(0).name();
  }
}
