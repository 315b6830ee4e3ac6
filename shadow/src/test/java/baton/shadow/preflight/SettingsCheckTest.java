package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.text.ConfKey;
import baton.controller.conf.text.ConfKeys;
import baton.controller.conf.text.PlacedSetting;
import baton.controller.rules.setting.JobSubmitType;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is said of settings that do not hold under Baton. */
final class SettingsCheckTest {
  @TempDir Path directory;

  private List<Finding> of(String... lines) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.write(conf, List.of(lines));
    return new SettingsCheck(PlacedSetting.of(conf, Release.V26_05)).look();
  }

  private void one(Verdict verdict, String place, List<Finding> findings) {
    assertEquals(1, findings.size(), findings::toString);
    assertEquals(verdict, findings.get(0).verdict(), findings::toString);
    assertEquals(directory + "/" + place, findings.get(0).brief());
    assertFalse(findings.get(0).otherwise().isEmpty());
    assertFalse(findings.get(0).remedy().isEmpty());
  }

  /** A key that is not honoured, and that no rule names, would be passed over in silence. */
  @Test
  void everyKeyThatIsNotHonouredHasARule() {
    List<String> without = new ArrayList<>();
    for (ConfKey key : ConfKeys.get().all()) {
      String name = SettingRule.name(key.section(), key.name());
      boolean named =
          SettingRule.all().stream()
              .anyMatch(rule -> rule.keys().contains(name) || rule.others().contains(name));
      if (key.status() == ConfKey.Status.NOT_YET && !named) {
        without.add(name);
      }
    }
    assertEquals(List.of(), without, "add them to settings.tsv");
  }

  @Test
  void everyRuleIsAboutKnownKeys() {
    List<String> known =
        ConfKeys.get().all().stream()
            .map(key -> SettingRule.name(key.section(), key.name()))
            .toList();
    for (SettingRule rule : SettingRule.all()) {
      assertTrue(known.containsAll(rule.keys()), () -> "" + rule.keys());
      assertTrue(known.containsAll(rule.others()), () -> "" + rule.others());
    }
  }

  @Test
  void aServerWithHttpsIsNamedWithoutItsCredentials() throws IOException {
    String type = "JobCompType=jobcomp/elasticsearch";
    one(
        Verdict.WARN,
        "slurm.conf:2 JobCompLoc=https://es:9200/slurm/_doc",
        of(type, "JobCompLoc=https://slurm:secret@es:9200/slurm/_doc"));
    assertEquals(Verdict.GO, of(type, "JobCompLoc=http://es:9200/slurm/_doc").get(0).verdict());
  }

  @Test
  void whatHoldsIsAllWell() throws IOException {
    List<Finding> findings =
        of(
            "ClusterName=c",
            "AuthType=auth/munge",
            "SelectType=select/cons_tres",
            "PreemptType=preempt/none",
            "AccountingStorageType=accounting_storage/none",
            "TopologyPlugin=topology/tree",
            "TopologyParam=SwitchAsNodeRank,RouteTree",
            "LaunchParameters=use_interactive_step",
            "SchedulerParameters=bf_interval=2,bf_window=60",
            "PartitionName=main Nodes=ALL MaxTime=60 LLN=YES AllowAccounts=ALL");
    assertEquals(1, findings.size(), findings::toString);
    assertEquals(Verdict.GO, findings.get(0).verdict());
  }

  @Test
  void aSettingIsNamedWithItsPlace() throws IOException {
    one(
        Verdict.WARN,
        "slurm.conf:2 JobSubmitPlugins=lua,site",
        of("ClusterName=c", "JobSubmitPlugins=lua,site"));
    assertEquals(Verdict.GO, of("JobSubmitPlugins=lua,job_submit/pbs").get(0).verdict());
    for (JobSubmitType type : JobSubmitType.values()) {
      assertEquals(Verdict.GO, of("JobSubmitPlugins=" + type.pluginName()).get(0).verdict());
    }
    one(Verdict.NO_GO, "slurm.conf:1 AuthType=auth/jwt", of("AuthType=auth/jwt"));
    assertEquals(Verdict.GO, of("AuthType=auth/slurm", "CredType=cred/slurm").get(0).verdict());
    one(Verdict.NO_GO, "slurm.conf:1 FrontendName=f1", of("FrontendName=f1"));
    String ranked = "TopologyPlugin=topology/hypercube";
    assertEquals(Verdict.GO, of("TopologyPlugin=topology/ring").get(0).verdict());
    one(Verdict.NO_GO, "slurm.conf:1 " + ranked, of(ranked));
  }

  @Test
  void ignoredWordsOfAListAreNamed() throws IOException {
    String override = "TaskPluginParam=Cores,SlurmdSpecOverride";
    one(Verdict.NO_GO, "slurm.conf:1 " + override, of(override));
    assertEquals(Verdict.GO, of("TaskPluginParam=Cores").get(0).verdict());
    for (String key : List.of("CommunicationParameters", "TopologyParam")) {
      one(Verdict.WARN, "slurm.conf:1 " + key + "=NoCtldInAddrAny", of(key + "=NoCtldInAddrAny"));
    }
  }

  @Test
  void includedFilesAndDefaultsCount() throws IOException {
    Files.writeString(
        directory.resolve("nodes.conf"), "NodeName=DEFAULT TRESWeights=fast\nNodeName=n1\n");
    one(Verdict.WARN, "nodes.conf:1 TRESWeights=fast", of("GresTypes=gpu", "Include nodes.conf"));
  }

  @Test
  void manyPlacesAreOneFinding() throws IOException {
    one(
        Verdict.WARN,
        "slurm.conf:1 TRESWeights=x, %1$s/slurm.conf:2 TRESWeights=x, %1$s/slurm.conf:3 TRESWeights=x and 1 more"
            .formatted(directory),
        of(
            "NodeName=a TRESWeights=x",
            "NodeName=b TRESWeights=x",
            "NodeName=c TRESWeights=x",
            "NodeName=d TRESWeights=x"));
  }

  @Test
  void anAlternatePartitionGoes() throws IOException {
    assertEquals(Verdict.GO, of("PartitionName=a Nodes=ALL Alternate=x").get(0).verdict());
  }

  @Test
  void clustersWithGpusGo() throws IOException {
    List<Finding> found = of("GresTypes=gpu", "DefMemPerGPU=1000", "NodeName=n1 Gres=gpu:1");
    assertEquals(List.of(Verdict.GO), found.stream().map(Finding::verdict).toList());
  }

  @Test
  void programsAreToldOfAllPlaces() throws IOException {
    String[] lines = new String[10];
    for (int i = 0; i < lines.length; i++) {
      lines[i] = "NodeName=p" + i + " TRESWeights=x";
    }
    List<Finding> findings = of(lines);
    assertTrue(findings.get(0).brief().endsWith("and 7 more"), findings::toString);
    assertTrue(findings.get(0).found().endsWith("slurm.conf:10 TRESWeights=x"), findings::toString);
  }

  @Test
  void secretsAreNotRepeated() throws IOException {
    Path conf = Files.writeString(directory.resolve("slurm.conf"), "AccountingStoragePass=secret");
    assertEquals(
        conf + ":1 AccountingStoragePass=(hidden)",
        SettingsCheck.place(PlacedSetting.of(conf, Release.V26_05).get(0)));
  }
}
