package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.membership.LagWatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member leaves its clients to the others only if they can serve them. */
@Execution(ExecutionMode.CONCURRENT)
final class LagWatchTest {
  private static final List<String> IDS = List.of("a", "b", "c");

  @TempDir private Path directory;
  private Controllers group;

  /** A member applies no command while its entry here is held. */
  private final Map<String, HeldDisk> applying = new HashMap<>();

  @BeforeEach
  void form() throws Exception {
    group = new Controllers(directory, Controllers.CALM_ELECTION_MILLIS);
    IDS.forEach(id -> applying.put(id, new HeldDisk()));
    group.form(id -> new Notebook(() -> applying.get(id).accept(0)), IDS);
    for (String id : IDS) {
      group.member(id).group().tellOfPorts(() -> true);
    }
    group.append();
    group.awaitSame();
  }

  @AfterEach
  void stop() throws Exception {
    applying.values().forEach(HeldDisk::release);
    group.stop();
  }

  @Test
  void aFollowerLagsUntilItHasCaughtUp() throws Exception {
    String follower = group.follower();
    List<Boolean> told = new CopyOnWriteArrayList<>();
    hold(List.of(follower));
    try (LagWatch watch = new LagWatch(group.member(follower).group(), IDS::size, told::add)) {
      watch.start();
      group.await("it lags", () -> !told.isEmpty());
      applying.get(follower).release();
      group.await("it has caught up", () -> told.size() > 1);
    }
    assertEquals(List.of(true, false), told.subList(0, 2));
  }

  @Test
  void aFollowerStaysIfClientsKnowOneAddress() throws Exception {
    String follower = group.follower();
    hold(List.of(follower));
    awaitLag(follower, 2);
    assertFalse(lags(follower, 1));
  }

  @Test
  void followersStayIfClientsMayNotKnowTheOnlyMemberThatServes() throws Exception {
    List<String> followers = new ArrayList<>(IDS);
    followers.remove(group.leader());
    hold(followers);
    awaitLag(followers.get(0), IDS.size());
    assertFalse(lags(followers.get(0), 2));
  }

  @Test
  void aFollowerStaysIfThePortsOfTheOthersAreClosed() throws Exception {
    String follower = group.follower();
    hold(List.of(follower));
    awaitLag(follower, IDS.size());
    for (String id : IDS) {
      group.member(id).group().tellOfPorts(() -> id.equals(follower));
    }
    assertFalse(lags(follower));
  }

  @Test
  void theLeaderNeverLags() throws Exception {
    String leader = group.leader();
    String follower = group.follower();
    hold(List.of(leader));
    assertTrue(isCurrent(follower, Duration.ofMinutes(1)));
    assertFalse(isCurrent(leader, Duration.ofMillis(1)));
    assertFalse(lags(leader));
  }

  @Test
  void nobodyLagsDuringALongCommand() throws Exception {
    String follower = group.follower();
    hold(IDS);
    assertFalse(lags(follower));
  }

  @Test
  void nobodyLagsWithoutAQuorum() throws Exception {
    String follower = group.follower();
    for (String id : IDS) {
      if (!id.equals(follower)) {
        group.end(id);
      }
    }
    assertFalse(lags(follower));
  }

  /** Commits a command that these members do not finish applying. */
  private void hold(List<String> ids) throws Exception {
    Replicator<Notebook.Page, Long, String> leader = group.member(group.leader()).replicator();
    ids.forEach(id -> applying.get(id).hold());
    var _ = leader.submit(Notebook.append("held"));
    group.await("they wait", () -> ids.stream().map(applying::get).allMatch(HeldDisk::isWaitedFor));
  }

  /** On a busy machine the others may answer too late at first. */
  private void awaitLag(String id, int addresses) throws Exception {
    try (LagWatch watch = new LagWatch(group.member(id).group(), () -> addresses, lags -> {})) {
      group.await("it lags", watch::lags);
    }
  }

  private boolean isCurrent(String id, Duration within) throws Exception {
    return Controllers.get(group.member(id).replicator().awaitCurrent(within));
  }

  private boolean lags(String id) throws Exception {
    return lags(id, IDS.size());
  }

  private boolean lags(String id, int addresses) throws Exception {
    try (LagWatch watch = new LagWatch(group.member(id).group(), () -> addresses, lags -> {})) {
      return watch.lags();
    }
  }
}
