package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.TriggerId;
import baton.controller.rules.TriggerEvent;
import baton.importer.Fixture;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.map.trigger.TriggerMap;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.SavedTrigger;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** slurmctld does not start if a trigger names a job or a node that it does not have. */
class TriggerExportTest {
  @TempDir Path directory;

  private static ClusterState with(ClusterState state, long id, int type, String resource) {
    return state
        .with(state.facts().toBuilder().lastTriggerId(TriggerId.of(id)).build())
        .with(
            EventTrigger.builder()
                .id(TriggerId.of(id))
                .resourceType(type)
                .resource(resource)
                .events(type == TriggerEvent.OF_JOB ? TriggerEvent.FINISHED : TriggerEvent.DOWN)
                .program("/bin/true")
                .build());
  }

  @Test
  void aTriggerThatNamesItsJobBySluidIsNotRunAtTheTakeover() {
    SavedTrigger.Builder ended =
        SavedTrigger.builder()
            .resourceType(TriggerEvent.OF_JOB)
            .triggerType(TriggerEvent.FINISHED)
            .program("/bin/true");
    List<SavedTrigger> saved =
        List.of(ended.resourceId("7").build(), ended.resourceId("sEKNKTV3WPV500").build());
    assertEquals(
        List.of("7"), TriggerMap.taken(saved).stream().map(EventTrigger::resource).toList());
  }

  /** The node does not go down again, so the program would never run. */
  @Test
  void aTriggerThatWaitsForItsOffsetStaysPulledBothWays() {
    SavedTrigger pulled =
        SavedTrigger.builder()
            .triggerId(5)
            .resourceType(TriggerEvent.OF_NODES)
            .resourceId("n[1-2]")
            .triggerType(TriggerEvent.DOWN)
            .program("/bin/true")
            .state(1)
            .build();
    EventTrigger taken = TriggerMap.taken(List.of(pulled)).get(0);
    assertEquals(List.of("n1", "n2"), taken.happened());
    ClusterState state = ImportedFixture.of("24.11").state();
    state = state.with(state.facts().toBuilder().lastTriggerId(taken.id()).build()).with(taken);
    List<String> told = new ArrayList<>();
    assertTrue(TriggerMap.saved(state, List.of(), told::add).contains(pulled));
    List<SavedTrigger> waiting = List.of(pulled.toBuilder().state(0).build());
    assertTrue(TriggerMap.saved(state, waiting, told::add).contains(pulled));
    // it has run, and being permanent it waits again
    state = state.with(taken.toBuilder().happened(List.of()).build());
    assertTrue(TriggerMap.saved(state, List.of(pulled), told::add).containsAll(waiting));
    assertEquals(List.of(), told);
  }

  /** What slurmctld loads of a trigger that n2 has pulled. */
  private static SavedTrigger pulledByN2(int type, String resource, int flags) {
    ClusterState state = with(ImportedFixture.of("24.11").state(), 101, type, resource);
    EventTrigger pulled =
        state.triggers().get(TriggerId.of(101)).orElseThrow().toBuilder()
            .events(TriggerEvent.DOWN)
            .flags(flags)
            .happened(List.of("n2"))
            .build();
    List<SavedTrigger> saved = TriggerMap.saved(state.with(pulled), List.of(), told -> {});
    return saved.getLast();
  }

  @Test
  void aJobsTriggerThatItsNodePulledStaysPulledBothWays() {
    String job = ImportedFixture.of("24.11").job("held").id().toString();
    SavedTrigger saved = pulledByN2(TriggerEvent.OF_JOB, job, 0);
    assertEquals(1, saved.state());
    assertEquals(List.of(job), TriggerMap.taken(List.of(saved)).get(0).happened());
  }

  @Test
  void aPulledTriggerNamesOnlyItsCauseUnlessItIsPermanent() {
    assertEquals("n2", pulledByN2(TriggerEvent.OF_NODES, "*", 0).resourceId());
    assertEquals("*", pulledByN2(TriggerEvent.OF_NODES, "*", TriggerEvent.STAYS).resourceId());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void jobsAndNodesThatAreGoneAreNotNamed(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    String held = Long.toString(fixture.job("held").id().value());
    ClusterState state = with(fixture.state(), 101, TriggerEvent.OF_JOB, held);
    state = with(state, 102, TriggerEvent.OF_JOB, "9000");
    state = with(state, 103, TriggerEvent.OF_NODES, "n[3-5]");
    state = with(state, 104, TriggerEvent.OF_NODES, "n5");
    state = with(state, 105, TriggerEvent.OF_NODES, "*");
    List<Fault> faults =
        StateExporter.export(
            state,
            Fixture.of(release).with(StateFormats.TRIGGERS.fileName(), null),
            ImportedFixture.contents(release),
            Release.ofLabel(release).orElseThrow(),
            new WrittenScripts(),
            directory);
    StateDirectory saved = StateDirectory.open(StateSource.of(directory)).orElseThrow();
    assertEquals(
        List.of(held, "n[3-4]", "*"),
        saved.read(StateFormats.TRIGGERS).records().stream()
            .map(SavedTrigger::resourceId)
            .toList());
    assertEquals(
        List.of(
            "trigger_state: trigger 102 (/bin/true) stays behind: there is no job 9000",
            "trigger_state: trigger 103 (/bin/true) goes back for n[3-4] alone:"
                + " its other nodes are gone",
            "trigger_state: trigger 104 (/bin/true) stays behind: there is no node n5"),
        faults.stream().map(Fault::toString).toList());
  }
}
