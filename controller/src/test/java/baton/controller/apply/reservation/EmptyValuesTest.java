package baton.controller.apply.reservation;

import static baton.controller.apply.reservation.Reserving.changeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.command.ReservationChanges;
import baton.controller.model.Format;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Longs;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Empty and zero values in a new reservation, as a script with an unset variable sends them. */
final class EmptyValuesTest {
  private final Reserving site = new Reserving("26.05");

  private ReservationChanges.Builder wish() {
    return site.wish("r").accounts("physics");
  }

  @Test
  void emptyUsersOrGroupsDoNotAdmitTheWholeAccount() {
    assertEquals(SlurmError.ESLURM_USER_ID_MISSING, site.make(wish().users("")));
    assertEquals(
        SlurmError.ESLURM_GROUP_ID_MISSING, site.make(wish().groups("").memberIds(Longs.of(0))));
  }

  @Test
  void anUpdateStillClearsThem() {
    assertNull(site.make(wish().users("alice")));
    assertNull(site.update(changeOf("r").users("")));
    assertNull(site.get("r").users());
  }

  @Test
  void anEmptyPartitionOrNodeListIsNotTheDefaultPartition() {
    assertEquals(
        SlurmError.ESLURM_INVALID_PARTITION_NAME,
        site.make(wish().nodes(null).nodeCount(1).partition("")));
    assertEquals(SlurmError.ESLURM_INVALID_NODE_NAME, site.make(wish().nodes("").nodeCount(1)));
  }

  @Test
  void aZeroDurationHasNoEnd() {
    assertNull(site.make(wish().durationMinutes(0)));
    assertEquals(Instant.parse("2106-02-07T06:28:15Z"), site.get("r").end());
    Instant later = site.cluster.now().plus(Duration.ofDays(1000));
    assertEquals(
        SlurmError.ESLURM_RESERVATION_OVERLAP, site.make(wish().name("later").start(later)));
  }

  @Test
  void olderLogsKeepTheirMeaning() {
    site.inFormat(Format.V4);
    assertNull(site.make(wish().users("").partition("").nodes("").nodeCount(1).durationMinutes(0)));
    assertEquals(site.cluster.now(), site.get("r").end());
  }
}
