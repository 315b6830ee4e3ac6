package baton.controller.dispatch.credential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.HandTime;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import org.junit.jupiter.api.Test;

/** Users of this host, and what the C library says of others. */
final class NameServiceTest {
  private static final int NO_SUCH_ENTRY = 2;
  private static final int CONNECTION_REFUSED = 111;

  @Test
  void rootIsKnownEverywhere() {
    NameService names = new NameService(new HandTime());
    assertEquals("root", names.identity(Uid.ROOT, Gid.of(0)).userName());
    assertNull(names.identity(Uid.of(3_999_999_999L), Gid.of(0)).userName());
  }

  @Test
  void aFailureDoesNotPassForAnUnknownUser() {
    assertTrue(NameService.isThere(0, true, "user 1"));
    assertFalse(NameService.isThere(0, false, "user 1"));
    assertFalse(NameService.isThere(NO_SUCH_ENTRY, false, "user 1"));
    assertThrows(
        NameServiceFailure.class, () -> NameService.isThere(CONNECTION_REFUSED, false, "user 1"));
  }

  /** newgrp project; sbatch. */
  @Test
  void aUserKeepsHisLoginGroupUnderAnotherOne() {
    NameService names = new NameService(new HandTime());
    assertEquals(
        names.identity(Uid.ROOT, Gid.of(0)).groupIds(),
        names.identity(Uid.ROOT, Gid.of(3001)).groupIds());
    assertEquals(Gid.of(3001), names.identity(Uid.ROOT, Gid.of(3001)).groupId());
  }
}
