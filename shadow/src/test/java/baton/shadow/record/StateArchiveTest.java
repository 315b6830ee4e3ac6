package baton.shadow.record;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.journal.StateCodec;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The states of days, which come out as they were. */
class StateArchiveTest {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path data;

  private final TreeMap<JobId, Job> jobs = new TreeMap<>();
  private final Random random = new Random(5);

  /** Jobs come, change and go; the configuration changes now and then. */
  private ClusterState next(int number) {
    for (int i = 0; i < 3; i++) {
      JobId id = JobId.of(1 + random.nextInt(20));
      if (random.nextInt(3) == 0) {
        jobs.remove(id);
      } else {
        jobs.put(
            id,
            Job.builder()
                .id(id)
                .request(JobRequest.builder().build())
                .priority(random.nextInt(3))
                .build());
      }
    }
    ClusterConfig config =
        ClusterState.empty().config().toBuilder().clusterName("c" + number / 10).build();
    return ClusterState.builder()
        .config(config)
        .facts(ClusterState.empty().facts())
        .jobs(SortedTable.copyOf(jobs))
        .build();
  }

  private static byte[] bytes(ClusterState state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      StateCodec.write(state, out);
    } catch (IOException impossible) {
      throw new AssertionError(impossible);
    }
    return out.toByteArray();
  }

  private List<byte[]> read() throws IOException {
    List<byte[]> states = new ArrayList<>();
    StateArchive.read(data, (state, at) -> states.add(bytes(state)));
    return states;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("states"))) {
      return files.sorted().toList();
    }
  }

  /** Three days, of which the second begins after a restart. */
  private List<byte[]> write() throws IOException {
    List<byte[]> written = new ArrayList<>();
    for (int half = 0; half < 2; half++) {
      try (StateArchive archive = new StateArchive(data, Duration.ofDays(7))) {
        for (int i = 0; i < 30; i++) {
          ClusterState state = next(written.size());
          archive.add(state, BEGIN.plus(Duration.ofHours(written.size())));
          written.add(bytes(state));
        }
      }
    }
    return written;
  }

  @Test
  void statesComeOutAsTheyWere() throws IOException {
    List<byte[]> written = write();
    List<byte[]> read = read();
    assertEquals(written.size(), read.size());
    for (int i = 0; i < written.size(); i++) {
      assertArrayEquals(written.get(i), read.get(i), "state " + i);
    }
    assertEquals(4, files().size());
  }

  @Test
  void aFileThatWasCutOffEndsWithTheStateBefore() throws IOException {
    int count = write().size();
    Path last = files().get(3);
    byte[] whole = Files.readAllBytes(last);
    Files.write(last, Arrays.copyOf(whole, whole.length - 20));
    assertEquals(count - 1, read().size());
  }

  @Test
  void whatIsNoRecordingIsNamed() throws IOException {
    write();
    Files.writeString(files().get(1), "something else");
    IOException failure = assertThrows(IOException.class, this::read);
    assertEquals(0, failure.getMessage().indexOf(files().get(1).toString()));
  }

  @Test
  void whatIsTooOldGoes() throws IOException {
    write();
    Path first = files().get(0);
    Files.setLastModifiedTime(first, FileTime.from(BEGIN));
    Instant later = BEGIN.plus(Duration.ofDays(8));
    try (StateArchive archive = new StateArchive(data, Duration.ofDays(7))) {
      archive.add(next(0), later);
    }
    assertEquals(false, Files.exists(first));
    assertEquals(4, files().size());
  }

  @Test
  void zerosAfterAPowerCutDoNotHideLaterFiles() throws IOException {
    List<byte[]> written = write();
    Path second = files().get(1);
    byte[] cut = Arrays.copyOf(Files.readAllBytes(second), (int) Files.size(second) - 10);
    Files.write(second, Arrays.copyOf(cut, cut.length + 4096));
    List<byte[]> read = read();
    assertArrayEquals(written.getLast(), read.getLast());
  }
}
