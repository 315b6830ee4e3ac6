package baton.controller.web.history;

import static baton.controller.web.Calls.BOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.web.Calls;
import baton.controller.web.cluster.Censuses;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @TempDir private Path data;

  private HistoryRecorder recorder() {
    HistoryRecorder recorder = new HistoryRecorder(Censuses.exact(), data);
    recorder.load();
    return recorder;
  }

  private void sample(HistoryRecorder recorder) {
    recorder.sample(cluster.state(), cluster.now());
  }

  private List<HistoryChart.Point> day(HistoryRecorder recorder, Uid user) {
    return new HistoryEndpoint(recorder)
        .chart(Calls.by(user, cluster.state(), cluster.now()))
        .points();
  }

  @Test
  void aStartCountsOnceWithItsWait() {
    HistoryRecorder recorder = recorder();
    sample(recorder);
    cluster.accepted(Fixture.batch());
    cluster.pass(30);
    cluster.schedule();
    for (int i = 0; i < 3; i++) {
      cluster.pass(10);
      sample(recorder);
    }
    // one of four CPUs in three of four samples
    assertEquals(
        List.of(new HistoryChart.Point(1_699_999_800, 18.8, null, 0.8, 0.0, 1L, 30.0)),
        day(recorder, BOB));
  }

  @Test
  void itSurvivesARestartWhichLeavesAGap() {
    try (HistoryRecorder first = recorder()) {
      sample(first);
    }
    cluster.pass(3600);
    HistoryRecorder second = recorder();
    sample(second);
    assertEquals(
        List.of(1_699_999_800L, 1_700_003_400L),
        day(second, BOB).stream().map(HistoryChart.Point::time).toList());
  }

  @Test
  void onlyAWeekIsKept() {
    HistoryRecorder recorder = recorder();
    for (int day = 0; day < 20; day++) {
      sample(recorder);
      cluster.pass(Duration.ofDays(1).toSeconds());
    }
    assertEquals(7, recorder.timeline().intervals().size());
  }

  @Test
  void noDamagedByteYieldsWrongFigures() throws IOException {
    try (HistoryRecorder first = recorder()) {
      sample(first);
    }
    Timeline saved = recorder().timeline();
    Path file = data.resolve("history.json.gz");
    byte[] sound = Files.readAllBytes(file);
    for (int at = 0; at < sound.length; at += 13) {
      byte[] damaged = sound.clone();
      damaged[at] ^= 0x10;
      Files.write(file, damaged);
      assertTrue(List.of(saved, Timeline.EMPTY).contains(recorder().timeline()));
      Files.write(file, Arrays.copyOf(sound, at));
      assertEquals(Timeline.EMPTY, recorder().timeline());
    }
  }

  @Test
  void samplingGoesOnWhileTheFileCannotBeWritten() throws IOException {
    Files.createDirectories(data.resolve("history.json.gz.tmp/in-the-way"));
    HistoryRecorder recorder = recorder();
    for (int i = 0; i < 12; i++) {
      cluster.pass(300);
      sample(recorder);
    }
    recorder.close();
    assertFalse(Files.exists(data.resolve("history.json.gz")));
    assertEquals(12, day(recorder, BOB).size());
  }

  @Test
  void privateDataAlsoWithholdsOlderSamples() {
    cluster.accepted(Fixture.batch());
    HistoryRecorder recorder = recorder();
    sample(recorder);
    int both = PrivateDataFlag.JOBS.bit() | PrivateDataFlag.NODES.bit();
    cluster.configure(config -> config.privateData(both));
    assertEquals(
        List.of(new HistoryChart.Point(1_699_999_800, null, null, null, null, null, null)),
        day(recorder, BOB));
    assertEquals(1.0, day(recorder, Uid.ROOT).get(0).pending());
  }

  @Test
  void jobsOfAHiddenPartitionCountOnlyForThoseWhoSeeIt() {
    Partition main = cluster.state().partitions().require(PartitionName.of("main"));
    Partition hidden = main.toBuilder().flags(main.flags() | PartitionFlag.HIDDEN.bit()).build();
    cluster.configure(config -> config.partitions(List.of(hidden)));
    cluster.accepted(Fixture.batch());
    HistoryRecorder recorder = recorder();
    sample(recorder);
    assertEquals(0.0, day(recorder, BOB).get(0).pending());
    assertEquals(1.0, day(recorder, Uid.ROOT).get(0).pending());
  }
}
