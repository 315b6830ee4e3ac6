package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.command.Caller;
import baton.controller.command.Configure;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateReservation;
import baton.controller.model.Parameter;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.message.ConfigRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReservationName;
import baton.protocol.message.ReservationRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is refused to whom before anything is written, as slurmctld of each release does. */
final class WhoMayTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_100);
  private static final long ALICE = 2001;
  private static final long BOB = 2002;

  private final RpcFixture asked = new RpcFixture();

  private void configure(String release, String slurmctldParameters) {
    Parameter parameter =
        Parameter.builder().name("SlurmctldParameters").value(slurmctldParameters).build();
    asked.apply(
        Configure.builder()
            .time(NOW)
            .config(
                RpcFixture.config().toBuilder()
                    .release(release)
                    .parameters(List.of(parameter))
                    .build())
            .build());
  }

  private void reserve(String users, long flags) {
    Caller root = Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).build();
    ReservationChanges made =
        ReservationChanges.builder()
            .name("r")
            .start(NOW.plusSeconds(600))
            .durationMinutes(60)
            .nodes("n1")
            .accounts("a")
            .users(users)
            .flags(flags)
            .build();
    asked.apply(
        UpdateReservation.builder().time(NOW).caller(root).create(true).changes(made).build());
  }

  private Answer delete(long user) {
    return asked.ask(
        Release.V22_05,
        MessageType.REQUEST_DELETE_RESERVATION,
        ReservationName.builder().name("r").build(),
        user);
  }

  private static Answer refused(SlurmError error) {
    return Answer.returnCode(error);
  }

  /** The users are given by number, as this host has none. */
  @ParameterizedTest
  @CsvSource({
    "22.05, 2001,  true,  false",
    "22.05, -2001, false, false",
    "25.11, -2001, false, false",
    "26.05, -2001, false, true",
    "26.05, 2001,  true,  false",
    "25.11, ,      false, false",
    "26.05, ,      false, false"
  })
  void usersDeleteAReservationThatIsTheirs(
      String release, String users, boolean alice, boolean bob) {
    configure(release, "user_resv_delete");
    for (long user : new long[] {ALICE, BOB}) {
      reserve(users, 0);
      boolean may = user == ALICE ? alice : bob;
      assertEquals(
          may ? Answer.success() : refused(SlurmError.ESLURM_USER_ID_MISSING), delete(user));
    }
  }

  @Test
  void withoutTheParameterOnlyOperatorsDelete() {
    configure("26.05", "");
    reserve("2001", 0);
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), delete(ALICE));
    assertEquals(Answer.success(), delete(0));
  }

  @ParameterizedTest
  @CsvSource({"23.11, false", "24.05, true"})
  void aReservationCanBeItsUsers(String release, boolean may) {
    configure(release, "");
    reserve("2001", ReservationFlag.USER_DELETE.bit());
    assertEquals(
        may ? Answer.success() : refused(SlurmError.ESLURM_USER_ID_MISSING), delete(ALICE));
  }

  @Test
  void itsUsersLeaveOutItsNextTimeAndChangeNothingElse() {
    configure("24.11", "user_resv_delete");
    reserve("2001", ReservationFlag.DAILY.bit());
    ReservationRequest skip =
        ReservationRequest.builder().name("r").flags(ReservationFlag.SKIP.bit()).build();
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), update(skip, BOB));
    assertEquals(Answer.success(), update(skip, ALICE));
    ReservationRequest other = ReservationRequest.builder().name("r").comment("mine").build();
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), update(other, ALICE));
  }

  private Answer update(ReservationRequest changes, long user) {
    return asked.ask(Release.V24_11, MessageType.REQUEST_UPDATE_RESERVATION, changes, user);
  }

  @Test
  void configurationFilesAreServedOnlyWhereThatIsSwitchedOn() {
    ConfigRequest files = ConfigRequest.builder().build();
    configure("24.11", "idle_on_node_suspend");
    assertEquals(
        refused(SlurmError.ESLURM_CONFIGLESS_DISABLED),
        asked.ask(Release.V24_11, MessageType.REQUEST_CONFIG, files, ALICE));
    configure("24.11", "enable_configless");
    assertNotEquals(
        refused(SlurmError.ESLURM_CONFIGLESS_DISABLED),
        asked.ask(Release.V24_11, MessageType.REQUEST_CONFIG, files, ALICE));
  }
}
