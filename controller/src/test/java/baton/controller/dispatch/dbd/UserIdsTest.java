package baton.controller.dispatch.dbd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.UserLookup;
import baton.controller.dispatch.HandTime;
import baton.controller.lifecycle.accounting.AccountingRecords;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.accounting.AssociationId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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

  private void lookUp() {
    ids.lookUp(ALICE_IS_KNOWN, List.of("alice", "carol"), ids.isDue());
  }

  @Test
  void whoHadAnIdKeepsItWhateverTheNameServiceSays() {
    lookUp();
    assertEquals(2001, ids.of("alice"));
    ids.lookAnew();
    lookUp();
    assertEquals(2001, ids.of("alice"), "not there just now");
    logins.put("alice", 2009L);
    ids.lookAnew();
    lookUp();
    assertEquals(2009, ids.of("alice"), "another id");
  }

  @Test
  void whoHasALoginLaterIsFoundWithinTheHourOrAtOnceWhenAskedFor() {
    lookUp();
    assertEquals(AccountingRecords.NOBODY, ids.of("carol"));
    logins.put("carol", 2003L);
    assertFalse(ids.isDue());
    lookUp();
    assertEquals(List.of("carol"), asked, "each change does not ask for all again");
    time.pass(Duration.ofMinutes(61));
    assertTrue(ids.isDue());
    lookUp();
    assertEquals(2003, ids.of("carol"));
    assertFalse(ids.isDue());
    ids.lookAnew();
    assertTrue(ids.isDue());
  }

  @Test
  void aSilentNameServiceIsAskedAgainSoon() {
    isSilent = true;
    lookUp();
    assertEquals(2001, ids.of("alice"));
    assertEquals(AccountingRecords.NOBODY, ids.of("carol"));
    assertFalse(ids.isDue());
    time.pass(Duration.ofSeconds(61));
    assertTrue(ids.isDue());
    isSilent = false;
    logins.put("carol", 2003L);
    lookUp();
    assertEquals(2003, ids.of("carol"));
  }

  /** She stayed locked out until a reconfiguration. */
  @Test
  void anotherChangeDoesNotMakeItForgetWhomItCouldNotLookUp() {
    isSilent = true;
    lookUp();
    ids.lookUp(ALICE_IS_KNOWN, List.of(), false);
    time.pass(Duration.ofSeconds(61));
    assertTrue(ids.isDue());
  }

  @Test
  void newUsersDoNotPutOffTheLookForThoseWithoutAnId() {
    lookUp();
    time.pass(Duration.ofSeconds(50));
    logins.put("dave", 2004L);
    ids.lookUp(ALICE_IS_KNOWN, List.of("dave"), false);
    time.pass(Duration.ofSeconds(20));
    assertTrue(ids.isDue());
  }

  private long aliceAfterAudit() {
    ids.audit(ALICE_IS_KNOWN);
    lookUp();
    return ids.of("alice");
  }

  /** The next holder of her id had her accounts and her rights. */
  @Test
  void aUserLosesHerIdWhenSomebodyElseHasIt() {
    assertEquals(2001, aliceAfterAudit(), "not there just now");

    logins.put("stranger", 2001L);
    time.pass(Duration.ofMinutes(61));

    assertEquals(AccountingRecords.NOBODY, aliceAfterAudit());
  }

  @Test
  void aNewUserWithHerIdShowsThatAtOnce() {
    assertEquals(2001, aliceAfterAudit());

    logins.put("dave", 2001L);
    ids.lookUp(ALICE_IS_KNOWN, List.of("dave"), false);

    assertEquals(AccountingRecords.NOBODY, aliceAfterAudit());
  }

  @Test
  void twoLoginsMayShareAnId() {
    logins.putAll(Map.of("alice", 2001L, "second", 2001L));
    assertEquals(2001, aliceAfterAudit());
  }

  @Test
  void aNewLeaderFindsAnIdThatHasChanged() {
    logins.put("alice", 2009L);
    assertEquals(2009, aliceAfterAudit());
  }

  @Test
  void anAuditWithoutANameServiceChangesNothing() {
    isSilent = true;
    assertEquals(2001, aliceAfterAudit());
  }
}
