package baton.controller.conf.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.type.Release;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld of a release said of files with these keys. */
final class KeySupportTest {

  private static KeySupport of(ConfSection section, String key, String value, String release) {
    return KeySupport.of(
        new PlacedSetting(section, key, value, Path.of("slurm.conf"), 1),
        Release.ofLabel(release).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource({
    "SchedulerType, sched/backfill, 22.05, TAKEN",
    "SchedulerTyp, sched/backfill, 22.05, REFUSED",
    "CacheGroups, 0, 22.05, REFUSED",
    "FastSchedule, 1, 22.05, IGNORED",
    "FastSchedule, 1, 26.05, IGNORED",
    "FastSchedule, 2, 26.05, REFUSED",
    "AccountingStoreJobComment, YES, 22.05, REFUSED",
    "PowerPlugin, x, 23.11, TAKEN",
    "PowerPlugin, x, 24.05, IGNORED",
    "TLSType, tls/none, 22.05, REFUSED",
    "TLSType, tls/none, 24.05, TAKEN",
    "SlurmctldPlugstack, x, 22.05, TAKEN",
    "SlurmctldPlugstack, x, 23.02, REFUSED"
  })
  void byRelease(String key, String value, String release, KeySupport.Treatment outcome) {
    assertEquals(outcome, of(ConfSection.TOP, key, value, release).outcome());
  }

  @Test
  void whatWasMeantIsNamed() {
    assertEquals(
        "Did you mean SchedulerType? Correct it or remove it.",
        of(ConfSection.TOP, "schedulertyp", "x", "24.11").remedy());
    assertEquals(
        "Did you mean RealMemory? Correct it or remove it.",
        of(ConfSection.NODE, "RealMemry", "4000", "24.11").remedy());
    assertEquals("Correct it or remove it.", of(ConfSection.TOP, "Gadget", "1", "24.11").remedy());
  }
}
