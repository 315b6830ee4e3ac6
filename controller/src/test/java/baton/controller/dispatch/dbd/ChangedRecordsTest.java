package baton.controller.dispatch.dbd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Accounting;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.WckeyRecord;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is read again after a change in slurmdbd. */
final class ChangedRecordsTest {
  private static final int WCKEY_ADDED = 12;
  private static final int WCKEY_MODIFIED = 13;

  private final Accounting known =
      Accounting.NONE
          .with(wckey(1, "alice", true))
          .with(wckey(2, "alice", false))
          .with(wckey(3, "bob", true));

  private static Wckey wckey(long id, String user, boolean isDefault) {
    return Wckey.builder()
        .id(WckeyId.of(id))
        .name("key" + id)
        .user(user)
        .isDefault(isDefault)
        .build();
  }

  private Set<String> readAfter(int type, WckeyRecord.Builder told) {
    AccountingUpdate update =
        AccountingUpdate.builder().type(type).wckeys(List.of(told.isDefault(1).build())).build();
    return ChangedRecords.of(update, known).orElseThrow().wckeys();
  }

  /** sacctmgr modify user alice set DefaultWCKey=... */
  @Test
  void aNewDefaultWckeyReplacesTheOldOne() {
    assertEquals(Set.of("1", "2"), readAfter(WCKEY_MODIFIED, WckeyRecord.builder().id(2)));
    assertEquals(
        Set.of("1", "4"), readAfter(WCKEY_ADDED, WckeyRecord.builder().id(4).user("alice")));
  }
}
