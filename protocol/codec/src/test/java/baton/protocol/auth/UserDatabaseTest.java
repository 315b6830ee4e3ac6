package baton.protocol.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UserDatabaseTest {
  private static final int NO_SUCH_ENTRY = 2;
  private static final int CONNECTION_REFUSED = 111;

  private final UserDatabase database = new UserDatabase();

  @Test
  void usersAreAsEtcPasswdHasThem() throws IOException {
    for (String line : Files.readAllLines(Path.of("/etc/passwd"))) {
      String[] field = line.split(":", -1);
      Uid uid = Uid.of(Long.parseLong(field[2]));
      Gid group = Gid.of(Long.parseLong(field[3]));
      assertEquals(
          Optional.of(new UserDatabase.User(field[0], uid, group, field[4], field[5], field[6])),
          database.userOrUid(field[0]));
    }
  }

  @Test
  void aNumberIsAUidEvenWithoutAUser() throws IOException {
    assertEquals(Optional.of(Uid.ROOT), database.uidOf("root"));
    assertEquals(Optional.of(Uid.of(1_999_999_999)), database.uidOf("1999999999"));
    assertEquals(Optional.empty(), database.userOrUid("1999999999"));
    assertEquals("root", database.userOrUid("0").orElseThrow().name());
    assertEquals(Optional.empty(), database.uidOf("root\0other"));
  }

  @Test
  void aFailureDoesNotPassForAnUnknownUser() throws IOException {
    assertTrue(UserDatabase.isThere(0, true, "user 1"));
    assertFalse(UserDatabase.isThere(0, false, "user 1"));
    assertFalse(UserDatabase.isThere(NO_SUCH_ENTRY, false, "user 1"));
    assertThrows(
        IOException.class, () -> UserDatabase.isThere(CONNECTION_REFUSED, false, "user 1"));
  }
}
