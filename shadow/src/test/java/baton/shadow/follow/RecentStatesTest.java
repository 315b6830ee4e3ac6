package baton.shadow.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.protocol.type.JobId;
import baton.shadow.compare.History;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Between which saved states an answer was given. */
class RecentStatesTest {
  private static Instant at(long second) {
    return Instant.ofEpochSecond(1000 + second);
  }

  private static ClusterState state(long number) {
    ClusterState empty = ClusterState.empty();
    ClusterFacts facts = empty.facts().toBuilder().nextJobId(JobId.of(number)).build();
    return empty.toBuilder().facts(facts).build();
  }

  private static List<Long> numbers(List<ClusterState> states) {
    return states.stream().map(state -> state.facts().nextJobId().value()).toList();
  }

  @Test
  void anAnswerIsSettledOnceAllWasSaved() {
    RecentStates recentStates = new RecentStates(Set.of());
    assertFalse(recentStates.isSettled(at(0), false));
    recentStates.add(state(1), at(0), Set.of());
    recentStates.seenUntil(at(11));
    assertFalse(recentStates.isSettled(at(0), false));
    recentStates.seenUntil(at(12));
    assertTrue(recentStates.isSettled(at(0), false));
  }

  @Test
  void theStatesAroundAMomentBeginBeforeItAndEndWhereAllWasSaved() {
    RecentStates recentStates = new RecentStates(Set.of());
    for (long second = 0; second <= 50; second += 10) {
      recentStates.add(state(1 + second), at(second), Set.of());
    }
    assertEquals(List.of(11L, 21L, 31L), numbers(recentStates.around(at(15), at(15), false)));
    assertEquals(List.of(11L, 21L, 31L, 41L), numbers(recentStates.around(at(15), at(25), false)));
    assertEquals(List.of(51L), numbers(recentStates.around(at(55), at(55), false)));
    assertEquals(List.of(), numbers(recentStates.around(at(-1), at(5), false)));
  }

  /** What slurmctld went by is known only once it was asked later. */
  @Test
  void nothingIsSettledBeforeTheConfigurationIsKnown() {
    RecentStates recentStates = new RecentStates(Set.of(RecentStates.Asked.CONFIGURATION));
    for (long second = 0; second <= 60; second += 10) {
      recentStates.add(state(1 + second), at(second), Set.of());
    }
    recentStates.seenUntil(at(60));
    assertFalse(recentStates.isSettled(at(20), false));
    assertEquals(List.of(), recentStates.takeSettled());
    recentStates.unchangedUntil(RecentStates.Asked.CONFIGURATION, at(25));
    assertTrue(recentStates.isSettled(at(20), false));
    assertFalse(recentStates.isSettled(at(30), false));
    assertEquals(3, recentStates.takeSettled().size());
    assertEquals(List.of(), recentStates.takeSettled());
  }

  /** An answer of that time may have been given before the change, or after it. */
  @Test
  void statesThatWereReadWithAnOldConfigurationAreForgotten() {
    RecentStates recentStates = new RecentStates(Set.of());
    for (long second = 0; second <= 30; second += 10) {
      recentStates.add(state(1 + second), at(second), Set.of());
    }
    recentStates.seenUntil(at(39));
    recentStates.configuredSince(at(20));
    assertFalse(recentStates.isSettled(at(25), false), "the state after it is not read yet");
    recentStates.add(state(41), at(40), Set.of());
    assertEquals(List.of(11L, 41L), numbers(recentStates.around(at(25), at(25), false)));
  }

  /** Sites run sacctmgr all day, and what squeue shows does not depend on it. */
  @Test
  void aChangeOfAccountsLeavesTheStatesForOtherAnswers() {
    RecentStates recentStates = new RecentStates(Set.of());
    for (long second = 0; second <= 30; second += 10) {
      recentStates.add(state(1 + second), at(second), Set.of());
    }
    recentStates.doubtAccountsSince(at(20));
    recentStates.add(state(41), at(40), Set.of());
    assertEquals(List.of(21L, 31L, 41L), numbers(recentStates.around(at(25), at(25), false)));
    assertEquals(List.of(11L, 41L), numbers(recentStates.around(at(25), at(25), true)));
  }

  @Test
  void nothingIsComparedWhileSlurmctldCannotSave() {
    RecentStates recentStates = new RecentStates(Set.of());
    recentStates.add(state(1), at(0), Set.of(History.Part.JOBS));
    recentStates.submittedAt(at(20));
    recentStates.seenUntil(at(400));
    assertEquals(List.of(1L), numbers(recentStates.around(at(10), at(10), false)));
    assertEquals(List.of(), recentStates.around(at(30), at(30), false));
    assertTrue(recentStates.savedAfter(at(10), History.Part.JOBS).isEmpty());
    assertTrue(recentStates.isSaveOverdue(at(400)));

    recentStates.add(state(2), at(410), Set.of(History.Part.JOBS));
    recentStates.submittedAt(at(20));
    assertEquals(List.of(2L), numbers(recentStates.around(at(420), at(420), false)));
    assertFalse(recentStates.isSaveOverdue(at(420)));
  }
}
