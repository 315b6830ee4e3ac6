package baton.controller.dispatch.jobcomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.model.Parameter;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.FiletxtLine;
import baton.protocol.buffer.WireText;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jobcomp/filetxt writes slurmctld's line, once. */
class FiletxtTest {
  @TempDir Path directory;
  private Path file;
  private List<CompletedJob> records;
  private String all;

  @BeforeEach
  void endThreeJobs() {
    file = directory.resolve("jobcomp.log");
    Fixture cluster = Fixture.withNodes(1);
    Parameter type = Parameter.builder().name("JobCompType").value("jobcomp/filetxt").build();
    cluster.configure(config -> config.parameters(List.of(type)));
    for (String name : List.of("first", "two\nlines", "gr\u00fcn")) {
      JobId id = cluster.accepted(Fixture.batch().name(name).workDir("/w"));
      cluster.schedule();
      cluster.sendLaunch(id);
      cluster.pass(5);
      cluster.end(id, 3 << 8);
    }
    records =
        cluster.state().jobCompRecords().values().stream()
            .map(record -> new CompletedJob(record, "alice", "staff", null))
            .toList();
    all =
        records.stream()
            .map(one -> FiletxtLine.of(one, ZoneOffset.UTC))
            .collect(Collectors.joining());
  }

  private void newLeaderDelivers(List<CompletedJob> batch) throws Exception {
    FiletxtSink sink = new FiletxtSink(file, ZoneOffset.UTC);
    sink.open();
    sink.deliver(batch, () -> true);
  }

  @Test
  void theLineIsSlurmctlds() throws Exception {
    newLeaderDelivers(records);
    assertEquals(
        "JobId=1 UserId=alice(2001) GroupId=staff(2001) Name=first JobState=FAILED Partition=main"
            + " TimeLimit=UNLIMITED StartTime=2023-11-14T22:13:20 EndTime=2023-11-14T22:13:25"
            + " NodeList=n1 NodeCnt=1 ProcCnt=1 WorkDir=/w ReservationName="
            + " Tres=cpu=1,mem=100M,node=1,billing=1 Account= QOS= WcKey= Cluster=unknown"
            + " SubmitTime=2023-11-14T22:13:20 EligibleTime=2023-11-14T22:13:20"
            + " DerivedExitCode=0:0 ExitCode=3:0 ",
        Files.readAllLines(file).get(0));
    assertEquals(3, Files.readAllLines(file).size());
    assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void aLeaderMayDieAfterAnyByte() throws Exception {
    byte[] bytes = WireText.encode(all);
    for (int written = 0; written <= bytes.length; written += written % 50 == 0 ? 1 : 7) {
      Files.write(file, Arrays.copyOf(bytes, written));
      newLeaderDelivers(records);
      assertEquals(all, Files.readString(file), written + " bytes were written");
    }
    newLeaderDelivers(records);
    assertEquals(all, Files.readString(file));
  }

  @Test
  void aForeignFragmentGetsItsOwnLine() throws Exception {
    Files.writeString(file, "JobId=99 User");
    newLeaderDelivers(records);
    assertEquals("JobId=99 User\n" + all, Files.readString(file));
  }

  @Test
  void aRotationDuringAFailoverRepeatsNothing() throws Exception {
    newLeaderDelivers(records.subList(0, 2));
    Path rotated = Files.move(file, directory.resolve("jobcomp.log.1"));
    newLeaderDelivers(records);
    assertEquals(all, Files.readString(rotated) + Files.readString(file));
  }

  @Test
  void aCompressedRotationIsReadToo() throws Exception {
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("jobcomp.log-20260101.gz")))) {
      out.write(WireText.encode("old\n".repeat(50_000) + all));
    }
    newLeaderDelivers(records);
    assertEquals("", Files.readString(file));
  }

  @Test
  void aDeposedLeaderWritesNothing() throws Exception {
    FiletxtSink sink = new FiletxtSink(file, ZoneOffset.UTC);
    assertThrows(IOException.class, () -> sink.deliver(records, () -> false));
    assertEquals("", Files.readString(file));
  }
}
