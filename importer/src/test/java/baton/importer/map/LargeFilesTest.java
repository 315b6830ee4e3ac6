package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.ImportState;
import baton.controller.journal.wire.ImportStateCodec;
import baton.controller.model.Crontab;
import baton.controller.model.Format;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.LeftBehind;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.state.JobFiles;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** slurmctld bounds neither crontabs nor environments, and an entry of Baton's log is bounded. */
class LargeFilesTest {
  private static final int ENTRY_BYTES = 16 << 20;

  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final JobId held = fixture.job("held").id();
  private final List<Crontab> crontabs = new ArrayList<>();

  private StateImporter taken(Fixture saved, boolean withoutLost) throws IOException {
    StateDirectory files = StateDirectory.open(saved).orElseThrow();
    StateImporter importer =
        new StateImporter(
            files, StateFiles.read(files), ImportAhead.none(1), this::take, withoutLost, List.of());
    importer.run(fixture.configured(), false);
    return importer;
  }

  private void take(ImportState part) {
    ByteBuf bytes = Unpooled.buffer();
    ImportStateCodec.encode(part, new WireWriter(bytes), Format.newest());
    assertTrue(bytes.readableBytes() < ENTRY_BYTES, () -> bytes.readableBytes() + " bytes");
    part.crontabs().stream().filter(one -> one.userId().value() >= 7000).forEach(crontabs::add);
  }

  private static Bytes text(String begin, int mebibytes) {
    return Bytes.of((begin + "x".repeat(mebibytes << 20)).getBytes(StandardCharsets.US_ASCII));
  }

  private static Fixture withCrontab(Fixture saved, int user, int mebibytes, String disabled) {
    byte[] file = JobFiles.crontabFile(text("#", mebibytes), disabled);
    return saved.with(JobFiles.crontabPath(Uid.of(user)), file);
  }

  private static Fixture withEnvironment(Fixture saved, JobId job, int mebibytes) {
    byte[] file = JobFiles.environmentFile(List.of(text("A" + job + "=", mebibytes)));
    return saved.with(JobFiles.environmentPath(job), file);
  }

  @Test
  void crontabsGoInSeveralPartsAndOneThatFitsNoneIsNamed() throws IOException {
    Fixture saved = withCrontab(Fixture.of("24.11"), 7000, 17, "");
    saved = withCrontab(withCrontab(saved, 7001, 3, ""), 7002, 14, "");
    String named = taken(saved, false).faults().toString();
    assertEquals(2, crontabs.size());
    assertTrue(named.contains("crontab.7000"), named);
  }

  @Test
  void aCrontabMayHaveThousandsOfCancelledLines() throws IOException {
    taken(withCrontab(Fixture.of("24.11"), 7000, 0, "1-2,".repeat(50_000)), false);
    assertEquals(50_000, crontabs.get(0).disabledLines().size());
  }

  @Test
  void aLargeEnvironmentHasAPartOfItsOwn() throws IOException {
    JobId other = fixture.job("later").id();
    boolean isFirst = held.compareTo(other) < 0;
    Fixture saved = withEnvironment(Fixture.of("24.11"), held, isFirst ? 3 : 14);
    assertEquals(List.of(), taken(withEnvironment(saved, other, isFirst ? 14 : 3), false).losses());
  }

  @Test
  void aJobThatFitsNoPartIsNamed() throws IOException {
    Fixture saved = withEnvironment(Fixture.of("24.11"), held, 17);
    String refusal = assertThrows(LeftBehind.class, () -> taken(saved, false)).getMessage();
    assertTrue(refusal.contains("job " + held + " cannot start: its script and env"), refusal);
    assertEquals(1, taken(saved, true).losses().size());
  }
}
