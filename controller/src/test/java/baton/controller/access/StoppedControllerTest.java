package baton.controller.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.model.ClusterState;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.group.InProcessNetwork;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import baton.controller.startup.ControllerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which data directories hold all of a cluster's state, and what commands say of the others. */
final class StoppedControllerTest {
  private static final Map<String, String> ONE = Map.of("a", "127.0.0.1:1");
  private static final Map<String, String> TWO = Map.of("a", "127.0.0.1:1", "b", "127.0.0.1:2");

  private final UUID group = UUID.randomUUID();
  private final String name = MemberName.next("a");
  private final InProcessNetwork network = new InProcessNetwork();

  @TempDir Path directory;

  private Path data() {
    return directory.resolve("data");
  }

  private StoppedController open(String cluster) throws Exception {
    Path conf =
        Files.writeString(
            directory.resolve("slurm.conf"),
            "ClusterName=%s\nSlurmctldHost=ctl\nSlurmUser=%s\nNodeName=n1\nPartitionName=p\n"
                .formatted(cluster, System.getProperty("user.name")));
    return StoppedController.open(
        new ControllerOptions(
            conf,
            data(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            1000,
            ReplicationSettings.ELECTION_MILLIS,
            false,
            asked -> List.of(),
            "24.11.0",
            false),
        new RecordingFaultHandler());
  }

  private void assertRefused(String cluster, String why) {
    List<String> lines = assertThrows(StartRefused.class, () -> open(cluster).close()).lines();
    assertTrue(lines.get(0).contains(why), lines::toString);
  }

  private Replicator<ClusterState, Reply, Delta> replica(
      Path data, String self, List<String> founders) throws IOException {
    return Replicator.start(
        ReplicationSettings.alone(data, "c").inGroup(group, self, founders, network),
        new ReplicatedCluster(),
        new RecordingFaultHandler());
  }

  private void found() throws Exception {
    try (var founder = replica(data(), name, List.of(name))) {
      assertTrue(founder.awaitLeading(Duration.ofMinutes(2)));
    }
  }

  private void record(Map<String, String> peers, String... voters) throws IOException {
    MemberIdentity.found(group, name, peers, Instant.now())
        .asAdmitted()
        .withVoters(List.of(voters))
        .save(data());
  }

  @Test
  void theOnlyMemberOfAGroupIsOpenedWithItsOwnLog() throws Exception {
    found();
    record(ONE, "a");
    try (StoppedController stopped = open("c")) {
      stopped.configure();
    }
    try (var again = replica(data(), name, List.of(name))) {
      assertTrue(again.awaitLeading(Duration.ofMinutes(2)));
      assertEquals(1, again.state().nodes().size());
    }
  }

  @Test
  void aPeerThatNeverCameDoesNotCount() throws Exception {
    found();
    record(TWO, "a");
    open("c").close();
  }

  @Test
  void oneOfSeveralIsRefused() throws Exception {
    found();
    record(TWO, "a", "b");
    assertRefused("c", "one of several");
    record(TWO);
    assertRefused("c", "one of several");
  }

  @Test
  void aMemberThatOnlyTheLogKnowsCounts() throws Exception {
    List<String> both = List.of(name, MemberName.next("b"));
    try (var own = replica(data(), name, both);
        var other = replica(directory.resolve("b"), both.get(1), both)) {
      // A leader's first entry names the members, and it leads only once both have that entry.
      Instant end = Instant.now().plus(Duration.ofMinutes(2));
      while (!own.awaitLeading(Duration.ofMillis(50)) && !other.isLeader()) {
        assertTrue(Instant.now().isBefore(end), "nobody leads");
      }
    }
    record(ONE, "a");
    assertRefused("c", "one of several");
  }

  @Test
  void aLogThatIsNotFoundIsNotTakenForAClusterWithoutJobs() throws Exception {
    record(ONE, "a");
    assertRefused("c", "no log");
    Files.delete(data().resolve(MemberIdentity.FILE));
    open("c").close();
    assertRefused("renamed", "not the state of a single controller of cluster renamed");
  }

  @Test
  void aControllerWithoutPeersIsNotSaidToWaitForOthers() throws Exception {
    Files.createDirectory(data());
    String waiting =
        assertThrows(IOException.class, () -> GroupClient.addresses(data())).getMessage();
    assertTrue(waiting.contains("waiting for the other controllers"), waiting);
    open("c").close();
    String alone =
        assertThrows(IOException.class, () -> GroupClient.addresses(data())).getMessage();
    assertTrue(alone.contains("start it with --id 0 --peers 0=HOST:6900"), alone);
  }
}
