package baton.controller.dispatch.dbd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.UserLookup;
import baton.controller.dispatch.HandTime;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.accounting.AccountingRecords;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A name service that forgets users for a while, and learns of others. */
final class UserIdsTest {
  private static final Accounting ALICE_IS_KNOWN =
      Accounting.NONE.with(
          Association.builder().id(AssociationId.of(2)).user("alice").userId(Uid.of(2001)).build());

  private final HandTime time = new HandTime();
  private final Map<String, Long> logins = new TreeMap<>();
  private final List<String> asked = new ArrayList<>();
  private boolean isSilent;
  private final UserLookup users =
      new UserLookup() {
        @Override
        public OptionalLong uid(String name) {
          asked.add(name);
          if (isSilent) {
            throw new NameServiceFailure("planted");
          }
          Long id = logins.get(name);
          return id == null ? OptionalLong.empty() : OptionalLong.of(id);
        }

        @Override
        public Map<Uid, String> names(Collection<Uid> users) {
          Map<Uid, String> names = new HashMap<>();
          logins.forEach((name, id) -> names.put(Uid.of(id), name));
          return names;
        }
      };
  private final UserIds ids = new UserIds(users, Runnable::run, time);

  private Accounting known = ALICE_IS_KNOWN;

  /** As a read does, which names these users; the state has their ids afterwards. */
  private void read(String... names) {
    ids.audit(known);
    ids.lookUp(known, List.of(names));
    for (String name : names) {
      known = known.with(AccountingUser.builder().name(name).build());
    }
    for (AccountingUser one : known.users().values()) {
      known = known.with(one.toBuilder().userId(Uid.of(ids.of(one.name()))).build());
    }
  }

  private long after(Duration pause, String name) {
    time.pass(pause);
    read();
    return ids.of(name);
  }

  @Test
  void whoHadAnIdKeepsItWhateverTheNameServiceSays() {
    assertEquals(2001, after(Duration.ZERO, "alice"), "not there just now");
    isSilent = true;
    ids.lookAnew();
    assertEquals(2001, after(Duration.ZERO, "alice"));
    isSilent = false;
    logins.put("alice", 2009L);
    ids.lookAnew();
    assertEquals(2009, after(Duration.ZERO, "alice"), "another id");
  }

  @Test
  void whoHasALoginLaterIsFoundWithinTheHourOrAtOnceWhenAskedFor() {
    read("carol", "dave");
    assertEquals(AccountingRecords.NOBODY, ids.of("carol"));
    logins.put("carol", 2003L);
    asked.clear();
    read("carol");
    assertEquals(List.of(), asked, "each change does not ask for all again");
    assertEquals(2003, after(Duration.ofMinutes(61), "carol"));
    logins.put("dave", 2004L);
    ids.lookAnew();
    assertEquals(2004, after(Duration.ZERO, "dave"));
  }

  @Test
  void whoIsNamedByAChangeIsLookedUpAgain() {
    read("carol");
    logins.put("carol", 2003L);
    ids.changed(known, Set.of("carol"));
    assertEquals(2003, after(Duration.ZERO, "carol"));
  }

  @Test
  void aSilentNameServiceIsAskedAgainSoon() {
    for (int hour = 0; hour < 9; hour++) {
      after(Duration.ofHours(1), "alice");
    }
    isSilent = true;
    read("carol");
    assertEquals(2001, ids.of("alice"));
    assertEquals(AccountingRecords.NOBODY, ids.of("carol"));
    isSilent = false;
    logins.put("carol", 2003L);
    assertEquals(2003, after(Duration.ofSeconds(61), "carol"));
  }

  @Test
  void newUsersDoNotPutOffTheLookForThoseWithoutAnId() {
    read("carol");
    time.pass(Duration.ofSeconds(50));
    read("dave");
    logins.put("carol", 2003L);
    assertEquals(2003, after(Duration.ofSeconds(20), "carol"));
  }

  /** The next holder of her id had her accounts and her rights. */
  @Test
  void aUserLosesHerIdWhenSomebodyElseHasIt() {
    read();
    logins.put("stranger", 2001L);
    assertEquals(AccountingRecords.NOBODY, after(Duration.ofMinutes(61), "alice"));
  }

  @Test
  void aNewUserWithHerIdShowsThatAtOnce() {
    read();
    logins.put("dave", 2001L);
    read("dave");
    assertEquals(AccountingRecords.NOBODY, after(Duration.ZERO, "alice"));
  }

  @Test
  void twoLoginsMayShareAnId() {
    logins.putAll(Map.of("alice", 2001L, "second", 2001L));
    assertEquals(2001, after(Duration.ZERO, "alice"));
  }

  /** A name service that hung kept records and changes waiting for half a minute each time. */
  @Test
  void nobodyWhomTheStateHasIsLookedUpOnTheAgentsThread() {
    read("carol");
    asked.clear();
    UserIds ofNewLeader = new UserIds(users, task -> {}, time);

    ofNewLeader.audit(known);
    ofNewLeader.lookUp(known, List.of("alice", "carol"));

    assertEquals(2001, ofNewLeader.of("alice"));
    assertEquals(AccountingRecords.NOBODY, ofNewLeader.of("carol"));
    assertEquals(List.of(), asked);
  }
}
