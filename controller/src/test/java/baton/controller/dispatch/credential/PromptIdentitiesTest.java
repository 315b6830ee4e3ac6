package baton.controller.dispatch.credential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.dispatch.HandTime;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Owners of jobs, as the dispatcher knows them. */
final class PromptIdentitiesTest {
  private final HandTime time = new HandTime();
  private final PromptIdentities identities =
      new PromptIdentities(this::lookUp, time, Runnable::run);

  /** What the name service says; null for "no such user". */
  private String name;

  private Longs groups = Longs.of(2001, 3001);

  private Identity lookUp(Uid user, Gid group) {
    return Identity.builder().userId(user).groupId(group).userName(name).groupIds(groups).build();
  }

  private String known() {
    return identities.identity(Uid.of(2001), Gid.of(2001)).userName();
  }

  /** Until then each launch of his fails on its node. */
  @Test
  void whoWasUnknownIsAskedForAgainSoon() {
    assertNull(known());
    name = "alice";
    time.pass(Duration.ofSeconds(5));
    assertEquals("alice", known());
    name = "renamed";
    time.pass(Duration.ofMinutes(1));
    assertEquals("alice", known());
  }

  /** That is how he looks while only the groups cannot be looked up. */
  @Test
  void soIsAUserWithHisLoginGroupAlone() {
    groups = Longs.of(2001);
    name = "alice";
    assertEquals("alice", known());
    name = "renamed";
    time.pass(Duration.ofSeconds(5));
    assertEquals("renamed", known());
  }
}
