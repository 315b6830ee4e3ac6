package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.control.MachineSigner;
import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.peer.SharedSeal;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a removed controller's disk is worth: nothing, once the group has another authority. The
 * controllers are whole but for Slurm.
 */
@Order(3)
@Execution(ExecutionMode.CONCURRENT)
final class AuthorityTest {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);
  private static final long PATIENCE_NANOS = Duration.ofMinutes(5).toNanos();

  @TempDir private Path directory;
  private Controllers group;

  @BeforeEach
  void open() {
    group = new Controllers(directory, Controllers.CALM_ELECTION_MILLIS);
  }

  @AfterEach
  void stop() throws Exception {
    group.stop();
  }

  private void form(String... ids) throws Exception {
    group.form(ids);
    for (String id : ids) {
      knowsNoMachines(id);
    }
    group.append();
    group.awaitSame();
  }

  private void knowsNoMachines(String id) throws Exception {
    group.member(id).group().answerMachines(request -> ControlReplies.done());
  }

  private MemberIdentity record(String id) throws IOException {
    return MemberIdentity.load(group.data(id)).orElseThrow();
  }

  private ControlMessage ask(String at, Map<String, String> fields) throws Exception {
    return ControlClient.ask(record(at).address(), fields, group.trust(), ANSWER_WITHIN);
  }

  private ControlMessage replaceAuthority(String at) throws Exception {
    return ask(at, Map.of(ControlField.OPERATION, ControlField.REPLACE_AUTHORITY));
  }

  /** Asks for another authority until there is one. */
  private void awaitReplaced(String at) throws Exception {
    long end = System.nanoTime() + PATIENCE_NANOS;
    ControlMessage answer = replaceAuthority(at);
    while (!answer.get(ControlField.OUTCOME).equals(ControlField.DONE)) {
      assertTrue(System.nanoTime() - end < 0, answer.get(ControlField.WHY));
      Thread.sleep(100);
      answer = replaceAuthority(at);
    }
  }

  /** Returns the one that all have, and that counts alone. */
  private CertificateAuthority common(String... ids) throws IOException {
    TreeSet<String> fingerprints = new TreeSet<>();
    for (String id : ids) {
      CertificateAuthority its = record(id).authority();
      assertFalse(its.isChanging(), id);
      fingerprints.add(its.fingerprint());
    }
    assertEquals(1, fingerprints.size(), fingerprints.toString());
    return record(ids[0]).authority();
  }

  private boolean isHeard(String at, MemberIdentity member) {
    try {
      var _ =
          ControlClient.ask(
              record(at).address(),
              Map.of(ControlField.OPERATION, ControlField.STAND),
              member,
              ANSWER_WITHIN);
      return true;
    } catch (IOException turnedAway) {
      return false;
    }
  }

  /** As a machine with an agent does that knows an authority of some time. */
  private void assertBelieved(String at, String authority) throws IOException {
    try (SSLSocket socket =
        ControlClient.connect(record(at).address(), Optional.empty(), ANSWER_WITHIN)) {
      MachineSigner signer = digest -> MachineSigner.PREFIX + "n1." + "0".repeat(128);
      ControlMessage answer =
          ControlClient.ask(
              socket,
              Map.of(ControlField.OPERATION, ControlField.OF_MACHINE + "report"),
              authority,
              signer);
      assertEquals(ControlField.DONE, answer.get(ControlField.OUTCOME));
    }
  }

  @Test
  void theGroupGoesOnWithAnotherAuthorityAndTheOldOneIsWorthNothing() throws Exception {
    form("a", "b", "c");
    // who founds a group is not let in by it
    String former = record("b").founder() ? "c" : "b";
    MemberIdentity stolen = record(former);
    assertTrue(isHeard("a", stolen));
    awaitReplaced("a");
    CertificateAuthority next = common("a", "b", "c");
    assertNotEquals(stolen.authority().fingerprint(), next.fingerprint());
    assertFalse(isHeard("a", stolen), "its certificate is of the old authority");
    assertFalse(isHeard("a", stolen.renewed(Instant.now())), "and so is any that it makes");
    assertTrue(isHeard("a", record(former)));
    group.append();
    group.awaitSame();
    group.awaitLeads(group.follower());

    // machines that heard nothing of it learn who came after whom, and believe nobody else
    awaitReplaced("b");
    CertificateAuthority last = common("a", "b", "c");
    // each attempt whose answer was lost has made one more, and only the last few are kept
    assertTrue(last.ancestors().size() >= 2);
    assertBelieved("c", last.fingerprint());
    for (X509Certificate earlier : last.ancestors()) {
      CertificateAuthority known =
          new CertificateAuthority(earlier, Optional.empty(), List.of(), Optional.empty());
      assertBelieved("c", known.fingerprint());
    }
    IOException other = assertThrows(IOException.class, () -> assertBelieved("c", "0".repeat(64)));
    assertEquals("it is a controller of another cluster", other.getMessage());

    for (String id : List.of("a", "b", "c")) {
      group.end(id);
    }
    for (String id : List.of("a", "b", "c")) {
      group.start(id);
    }
    group.append();
    group.awaitSame();

    group.end(former);
    stolen.save(group.data(former));
    // on a busy machine nobody may answer it in time: it waits for a leader then
    String refusal = group.refusedAfterAll(former);
    assertTrue(refusal.contains("authority was rotated after"), refusal);

    // it may have been copied before the group had taken that controller in
    new MemberIdentity(
            stolen.cluster(),
            stolen.group(),
            stolen.name(),
            stolen.founder(),
            false,
            stolen.peers(),
            stolen.formers(),
            stolen.voters(),
            stolen.authority(),
            stolen.certificate(),
            stolen.key())
        .save(group.data(former));
    refusal = group.refusedAfterAll(former);
    assertTrue(refusal.contains("authority was rotated after"), refusal);
  }

  @Test
  void whoIsAwayIsWaitedForAndBothCountMeanwhile() throws Exception {
    form("a", "b", "c");
    String old = record("a").authority().fingerprint();
    String away = group.follower();
    group.end(away);
    String leader = group.leader();
    ControlMessage waits = replaceAuthority(leader);
    assertEquals(ControlField.WAIT, waits.get(ControlField.OUTCOME));
    assertTrue(waits.get(ControlField.WHY).contains(away + " ("), waits.get(ControlField.WHY));
    assertEquals(old, record(leader).authority().fingerprint(), "nothing was begun");

    // as if it had gone away in the middle: all others have the new one
    for (String id : group.ids()) {
      if (!id.equals(away)) {
        group.end(id);
      }
    }
    CertificateAuthority next = record(leader).authority().next(Instant.now());
    for (String id : group.ids()) {
      if (!id.equals(away)) {
        record(id).under(next, Instant.now()).save(group.data(id));
      }
    }
    for (String id : group.ids()) {
      group.start(id);
    }
    for (String id : group.ids()) {
      knowsNoMachines(id);
    }
    group.append();
    group.awaitSame();
    awaitReplaced(group.leader());
    assertNotEquals(old, common("a", "b", "c").fingerprint());
    group.append();
    group.awaitSame();
  }

  @ParameterizedTest
  @ValueSource(strings = {ControlField.MACHINES_READY, ControlField.MACHINES_SEAL})
  void theCommandGoesOnWithTheNextLeader(String step) throws Exception {
    form("a", "b", "c");
    String old = record("a").authority().fingerprint();
    String first = group.leader();
    String next = group.follower();
    AtomicBoolean moved = new AtomicBoolean();
    group
        .member(first)
        .group()
        .answerMachines(request -> {
          if (request.get(ControlField.OPERATION).equals(step) && !moved.getAndSet(true)) {
            assertDoesNotThrow(() -> group.awaitLeads(next));
          }
          return ControlReplies.done();
        });
    Map<String, String> answer;
    int attempts = 0;
    do { // a stall of this machine ends the connection to the leader
      answer =
          GroupClient.ask(
              List.of(record(first).address()),
              Map.of(ControlField.OPERATION, ControlField.REPLACE_AUTHORITY),
              group.trust());
    } while (answer.getOrDefault(ControlField.WHY, "").contains("does not answer")
        && ++attempts < 5);
    assertTrue(moved.get());
    assertEquals(ControlReplies.done(), answer);
    assertNotEquals(old, common("a", "b", "c").fingerprint());
  }

  /** The leader that began it died before it had told all others. */
  @Test
  void aChangeThatOneAloneHasBegunComesToNothingOrToAnEnd() throws Exception {
    form("a", "b", "c");
    String begun = group.follower();
    group.end(begun);
    MemberIdentity before = record(begun);
    before.under(before.authority().next(Instant.now()), Instant.now()).save(group.data(begun));
    group.start(begun);
    knowsNoMachines(begun);
    group.append();
    group.awaitSame();
    awaitReplaced(group.leader());
    CertificateAuthority now = common("a", "b", "c");
    assertNotEquals(before.authority().fingerprint(), now.fingerprint());
  }

  /** It has its old certificate, and no valid key of munge. */
  @Test
  void aRemovedControllerCannotComeBackAsOneThatIsDown() throws Exception {
    form("a", "b", "c", "d");
    MemberIdentity removed = record("d");
    MemberIdentity down = record("c");
    group.awaitLeads("a");
    ControlMessage answer =
        ask(
            "a",
            Map.of(ControlField.OPERATION, ControlField.REMOVE, ControlField.ID, removed.id()));
    assertEquals(ControlField.DONE, answer.get(ControlField.OUTCOME), answer.get(ControlField.WHY));
    group.end("d");
    group.end("c");
    assertNotLetIn(removed, admission(removed));
    Map<String, String> asTheOther = new HashMap<>(admission(down));
    asTheOther.put(ControlField.OPERATION, ControlField.REPLACE);
    asTheOther.put(ControlField.ID, down.id());
    asTheOther.put(ControlField.FORMERS, down.name());
    asTheOther.put(ControlField.STATE, ControlField.MEMBER);
    asTheOther.put(
        ControlField.KEY,
        Base64.getEncoder().encodeToString(Certificates.newKeys().getPublic().getEncoded()));
    assertNotLetIn(removed, asTheOther);
    asTheOther.put(ControlField.VOUCHED, "1");
    assertNotLetIn(removed, asTheOther);
    IOException wrongKey =
        assertThrows(
            IOException.class,
            () ->
                ControlClient.ask(
                    record("a").address(),
                    asTheOther,
                    removed,
                    new SharedSeal(),
                    false,
                    ANSWER_WITHIN));
    assertTrue(wrongKey.getMessage().contains("unknown"), wrongKey.getMessage());
  }

  private static Map<String, String> admission(MemberIdentity member) {
    return Map.of(
        ControlField.OPERATION, ControlField.ADMIT, ControlField.ADDRESS, member.address());
  }

  private void assertNotLetIn(MemberIdentity removed, Map<String, String> request)
      throws Exception {
    ControlMessage answer;
    do {
      answer = ControlClient.ask(record("a").address(), request, removed, ANSWER_WITHIN);
    } while (answer.get(ControlField.WHY).contains("was still responding a moment ago"));
    assertEquals(ControlField.WAIT, answer.get(ControlField.OUTCOME));
    assertTrue(
        answer.get(ControlField.WHY).contains("cannot authenticate"), answer.get(ControlField.WHY));
  }
}
