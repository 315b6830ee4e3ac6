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
class SightingsTest {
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
    Sightings sightings = new Sightings(Set.of());
    assertFalse(sightings.isSettled(at(0), false));
    sightings.add(state(1), at(0), Set.of());
    sightings.seenUntil(at(11));
    assertFalse(sightings.isSettled(at(0), false));
    sightings.seenUntil(at(12));
    assertTrue(sightings.isSettled(at(0), false));
  }

  @Test
  void theStatesAroundAMomentBeginBeforeItAndEndWhereAllWasSaved() {
    Sightings sightings = new Sightings(Set.of());
    for (long second = 0; second <= 50; second += 10) {
      sightings.add(state(1 + second), at(second), Set.of());
    }
    assertEquals(List.of(11L, 21L, 31L), numbers(sightings.around(at(15), at(15), false)));
    assertEquals(List.of(11L, 21L, 31L, 41L), numbers(sightings.around(at(15), at(25), false)));
    assertEquals(List.of(51L), numbers(sightings.around(at(55), at(55), false)));
    assertEquals(List.of(), numbers(sightings.around(at(-1), at(5), false)));
  }

  /** What slurmctld went by is known only once it was asked later. */
  @Test
  void nothingIsSettledBeforeTheConfigurationIsKnown() {
    Sightings sightings = new Sightings(Set.of(Sightings.Asked.CONFIGURATION));
    for (long second = 0; second <= 60; second += 10) {
      sightings.add(state(1 + second), at(second), Set.of());
    }
    sightings.seenUntil(at(60));
    assertFalse(sightings.isSettled(at(20), false));
    assertEquals(List.of(), sightings.takeSettled());
    sightings.unchangedUntil(Sightings.Asked.CONFIGURATION, at(25));
    assertTrue(sightings.isSettled(at(20), false));
    assertFalse(sightings.isSettled(at(30), false));
    assertEquals(3, sightings.takeSettled().size());
    assertEquals(List.of(), sightings.takeSettled());
  }

  /** An answer of that time may have been given before the change, or after it. */
  @Test
  void statesThatWereReadWithAnOldConfigurationAreForgotten() {
    Sightings sightings = new Sightings(Set.of());
    for (long second = 0; second <= 30; second += 10) {
      sightings.add(state(1 + second), at(second), Set.of());
    }
    sightings.seenUntil(at(39));
    sightings.configuredSince(at(20));
    assertFalse(sightings.isSettled(at(25), false), "the state after it is not read yet");
    sightings.add(state(41), at(40), Set.of());
    assertEquals(List.of(11L, 41L), numbers(sightings.around(at(25), at(25), false)));
  }

  /** Sites run sacctmgr all day, and what squeue shows does not depend on it. */
  @Test
  void aChangeOfAccountsLeavesTheStatesForOtherAnswers() {
    Sightings sightings = new Sightings(Set.of());
    for (long second = 0; second <= 30; second += 10) {
      sightings.add(state(1 + second), at(second), Set.of());
    }
    sightings.doubtAccountsSince(at(20));
    sightings.add(state(41), at(40), Set.of());
    assertEquals(List.of(21L, 31L, 41L), numbers(sightings.around(at(25), at(25), false)));
    assertEquals(List.of(11L, 41L), numbers(sightings.around(at(25), at(25), true)));
  }

  @Test
  void nothingIsComparedWhileSlurmctldCannotSave() {
    Sightings sightings = new Sightings(Set.of());
    sightings.add(state(1), at(0), Set.of(History.Part.JOBS));
    sightings.submittedAt(at(20));
    sightings.seenUntil(at(400));
    assertEquals(List.of(1L), numbers(sightings.around(at(10), at(10), false)));
    assertEquals(List.of(), sightings.around(at(30), at(30), false));
    assertTrue(sightings.savedAfter(at(10), History.Part.JOBS).isEmpty());
    assertTrue(sightings.isSaveOverdue(at(400)));

    sightings.add(state(2), at(410), Set.of(History.Part.JOBS));
    sightings.submittedAt(at(20));
    assertEquals(List.of(2L), numbers(sightings.around(at(420), at(420), false)));
    assertFalse(sightings.isSaveOverdue(at(420)));
  }
}
