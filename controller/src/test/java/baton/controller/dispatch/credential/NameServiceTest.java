package baton.controller.dispatch.credential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.dispatch.HandTime;
import baton.controller.model.JobRequest;
import baton.controller.query.IdentityText;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Users of this host, and what the C library says of others. */
final class NameServiceTest {
  @Test
  void rootIsKnownEverywhere() {
    NameService names = new NameService(new HandTime());
    assertEquals("root", names.identity(Uid.ROOT, Gid.of(0)).userName());
    assertNull(names.identity(Uid.of(3_999_999_999L), Gid.of(0)).userName());
  }

  @Test
  void aLoginIsNeverTakenForAUid() {
    NameService names = new NameService(new HandTime());
    assertEquals(Uid.ROOT, names.withLogin("root").orElseThrow().uid());
    assertEquals(Optional.empty(), names.withLogin("0"));
  }

  @Test
  void groupsAreNamedOnlyForNssSlurm() {
    Identity plain = new NameService(new HandTime()).identity(Uid.ROOT, Gid.of(0));
    assertEquals(List.of(), plain.groupNames());
    Identity named = new NameService(new HandTime(), () -> true).identity(Uid.ROOT, Gid.of(0));
    assertEquals(named.groupIds().size(), named.groupNames().size());
    assertEquals("root", named.groupNames().get(0));
  }

  /** The record stands in while the name service is down. */
  @Test
  void aJobRecordKeepsTheNamesOfGroups() {
    Identity alice =
        Identity.builder()
            .userId(Uid.of(2001))
            .groupId(Gid.of(2001))
            .userName("alice")
            .gecos("")
            .homeDirectory("/home/alice")
            .shell("/bin/sh")
            .groupIds(Longs.copyOf(List.of(2001L, 513L)))
            .groupNames(List.of("alice", "domain users"))
            .build();
    JobRequest request =
        JobRequest.builder()
            .userId(alice.userId())
            .groupId(alice.groupId())
            .identity(IdentityText.of(alice))
            .build();
    assertEquals(Optional.of(alice), IdentityText.recorded(request));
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
