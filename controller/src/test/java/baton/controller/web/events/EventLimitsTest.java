package baton.controller.web.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Delta;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.web.ApiError;
import baton.controller.web.events.WatchedCluster.Client;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither a huge array nor a huge file may make events take memory or time without bound. */
class EventLimitsTest {
  private static final long ALICE = 2001;
  private static final long HISTORY = 5;

  @TempDir private Path directory;
  private final Fixture cluster = Fixture.withNodes(1);

  private JobId array(int tasks) {
    cluster.configure(config -> config.maxArraySize(20_000).maxJobCount(20_000));
    return cluster.accepted(Fixture.batch().arrayIndexes("1-" + tasks));
  }

  private void split(JobId array, int tasks) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(array)
            .arrayTasks("1-" + tasks)
            .changes(JobChanges.builder().comment("split").build())
            .build());
  }

  @Test
  void aBatchThatTheLogCannotHoldIsNotMadeAndEndsTheStreams() {
    JobId array = array(10_200);
    Room room = new Room(20_000, 20_000);
    try (WatchedCluster controller = new WatchedCluster(cluster, directory, room)) {
      Client client = controller.watch(ALICE, "id=1_10150");
      ClusterState before = cluster.state();
      List<Delta> deltas = new ArrayList<>();
      cluster.onDelta(deltas::add);
      split(array, 10_190);
      controller.tick();

      assertTrue(client.closed);
      assertEquals(List.of("1_10150 PENDING"), controller.watch(ALICE, "id=1_10150").jobs());
      Quarantine quarantine = new Quarantine(controller, controller::monotonicNanos);
      StateDifference cut =
          new StateDifference(before, cluster.state(), deltas, room.logBytes(), quarantine);
      assertEquals(10_001, cut.updates().size());
      assertFalse(
          new StateDifference(before, cluster.state(), deltas, Room.MOST.logBytes(), quarantine)
              .isTooLarge());
    }
  }

  @Test
  void longListsShareOneLimitThatShortOnesDoNotMeet() {
    JobId job = cluster.accepted(Fixture.batch());
    String values = IntStream.range(1, 1_000).mapToObj(i -> "," + i).collect(Collectors.joining());
    try (WatchedCluster controller =
        new WatchedCluster(cluster, directory, new Room(300_000, 600_000))) {
      Client first = controller.watch(ALICE, "id=" + job + values);

      for (String list : List.of("id=1", "user=1", "partition=1")) {
        ApiError full = assertThrows(ApiError.class, () -> controller.watch(0, list + values));
        assertEquals(503, full.status());
      }
      assertFalse(controller.watch(ALICE, "id=" + job).closed);
      first.close();
      ApiError gone =
          assertThrows(ApiError.class, () -> controller.watch(0, "after=1-1&id=1" + values));
      assertEquals(410, gone.status());
      assertFalse(controller.watch(0, "id=" + job + values).closed);
    }
  }

  @Test
  void aLargeArrayIsListedWholeAndAlone() {
    split(array(1_100), 1_098);
    cluster.accepted(Fixture.batch());
    JobId other = cluster.accepted(Fixture.batch());
    try (WatchedCluster controller = new WatchedCluster(cluster, directory, Room.MOST)) {
      Client client = controller.watch(ALICE, "id=1,9999," + other);

      assertEquals(1_098 + 2, client.jobs().size());
      assertEquals(List.of("9999"), client.all("synced", Synced.class).get(0).unknown());
    }
  }

  @Test
  void onlyTheEndOfAHugeFileIsRead() throws IOException {
    EndedJobsFile file = new EndedJobsFile(directory);
    Path path = directory.resolve("ended-jobs.jsonl");
    file.append(HISTORY, List.of(job()));
    byte[] line = Files.readAllBytes(path);
    try (RandomAccessFile sparse = new RandomAccessFile(path.toFile(), "rw")) {
      sparse.seek(1L << 32);
      sparse.write(line);
    }

    assertEquals(1, read(file).size());
  }

  @Test
  void aFileOfDamagedLinesIsGivenUp() throws IOException {
    EndedJobsFile file = new EndedJobsFile(directory);
    String hollow = "\n{\"history\":5,\"job\":{\"event\":{}}}";
    Files.writeString(directory.resolve("ended-jobs.jsonl"), hollow.repeat(1_001));
    file.append(HISTORY, List.of(job()));

    assertEquals(List.of(), read(file));
  }

  private ShownJob job() {
    return ShownJob.of(cluster.job(cluster.accepted(Fixture.batch())));
  }

  private static List<ShownJob> read(EndedJobsFile file) {
    List<ShownJob> jobs = new ArrayList<>();
    file.read(HISTORY, jobs::add);
    return jobs;
  }
}
