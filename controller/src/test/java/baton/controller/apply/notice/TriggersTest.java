package baton.controller.apply.notice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.ClearTriggers;
import baton.controller.command.CreateNodes;
import baton.controller.command.DeleteNodes;
import baton.controller.command.JobChanges;
import baton.controller.command.SetTriggers;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.EventTrigger;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.TriggerId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.TriggerEvent;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** strigger: what is run, with which arguments, and when it waits again. */
final class TriggersTest {
  private final Fixture cluster = Fixture.withNodes(4);

  private static EventTrigger.Builder trigger(long events) {
    return EventTrigger.builder()
        .resourceType(TriggerEvent.OF_NODES)
        .resource("*")
        .events(events)
        .userId(Fixture.ROOT.uid())
        .program("/site/tell now");
  }

  private Reply set(EventTrigger.Builder trigger) {
    return cluster
        .apply(SetTriggers.builder().time(cluster.now()).triggers(List.of(trigger.build())).build())
        .reply();
  }

  private void update(long state, String... nodes) {
    List<NodeName> names = List.of(nodes).stream().map(NodeName::of).toList();
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(names)
            .state(state)
            .reason("a test")
            .build());
  }

  /** What was run since the last look, each with its arguments. */
  private List<List<String>> look() {
    cluster.pass(15);
    List<Effect> before = List.copyOf(cluster.state().effects().values());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.RUN_TRIGGER && !before.contains(effect))
        .peek(effect -> assertEquals("/site/tell", effect.text()))
        .map(Effect::arguments)
        .toList();
  }

  @Test
  void nodesThatGoDownTogetherAreToldTogether() {
    assertEquals(Reply.ACCEPTED, set(trigger(TriggerEvent.DOWN)));
    assertEquals(List.of(), look());
    update(NodeState.DOWN.value(), "n3");
    update(NodeState.DOWN.value(), "n1", "n2");
    assertEquals(List.of(List.of("now", "n[1-3]")), look());
    assertTrue(cluster.state().triggers().isEmpty());
  }

  @Test
  void aUsersProgramRunsAsThatUser() {
    set(trigger(TriggerEvent.DOWN).userId(Fixture.ALICE.uid()).groupId(Gid.of(100)));
    update(NodeState.DOWN.value(), "n1");
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(
        List.of("setpriv --reuid=+2001 --regid=+100 --init-groups -- setsid -- /site/tell now n1"),
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.RUN_TRIGGER)
            .map(effect -> effect.text() + " " + String.join(" ", effect.arguments()))
            .toList());
  }

  @Test
  void aProgramHasAPath() {
    set(trigger(TriggerEvent.DOWN));
    update(NodeState.DOWN.value(), "n1");
    look();
    assertTrue(
        cluster.state().effects().values().stream()
            .flatMap(effect -> effect.environment().stream())
            .anyMatch(variable -> variable.startsWith("PATH=/usr/local/sbin:")));
  }

  @Test
  void aStateThatIsSetAgainIsToldAgain() {
    update(NodeState.DOWN.value(), "n1");
    update(NodeFlag.DRAIN.bit(), "n2");
    set(trigger(TriggerEvent.DOWN));
    set(trigger(TriggerEvent.DRAINED));
    assertEquals(List.of(), look());
    update(NodeState.DOWN.value(), "n1");
    update(NodeFlag.DRAIN.bit(), "n2");
    assertEquals(List.of(List.of("now", "n1"), List.of("now", "n2")), look());
  }

  @Test
  void oneThatStaysWaitsAgain() {
    set(
        trigger(TriggerEvent.DRAINED | TriggerEvent.RESUMED)
            .flags(TriggerEvent.STAYS)
            .resource("n[2,4]"));
    update(NodeFlag.DRAIN.bit(), "n1", "n2");
    assertEquals(List.of(List.of("now", "n2")), look());
    update(NodeFlag.RESUME.bit(), "n1", "n2");
    assertEquals(List.of(List.of("now", "n2")), look());
    assertEquals(List.of(), look());
  }

  /** Twelve are looked up otherwise than three, and some have happened before. */
  @Test
  void eachNodeOfAListIsToldOnceHoweverManyAreAskedFor() {
    Fixture more = Fixture.withNodes(12);
    List<String> names = more.state().nodes().keys().stream().map(NodeName::value).toList();
    more.apply(
        SetTriggers.builder()
            .time(more.now())
            .triggers(List.of(trigger(TriggerEvent.RESUMED).resource("n[2-4,9]").build()))
            .build());
    for (List<String> resumed : List.of(List.of("n3", "n1"), names, names)) {
      more.apply(
          UpdateNodes.builder()
              .time(more.now())
              .caller(Fixture.ROOT)
              .nodes(resumed.stream().map(NodeName::of).toList())
              .state(NodeFlag.RESUME.bit())
              .build());
    }
    EventTrigger trigger = more.state().triggers().values().iterator().next();
    assertEquals(List.of("n3", "n2", "n4", "n9"), trigger.happened());
  }

  @Test
  void aJobsTriggerHearsOfItsNodesAlone() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).requeue(false));
    set(trigger(TriggerEvent.DOWN).resourceType(TriggerEvent.OF_JOB).resource(id.toString()));
    cluster.schedule();
    update(NodeState.DOWN.value(), "n4");
    assertEquals(List.of(), look());
    update(NodeState.DOWN.value(), "n1");
    assertEquals(List.of(List.of("now", id.toString())), look());
  }

  @Test
  void theEndOfAJobIsToldAfterTheOffset() {
    JobId id = cluster.accepted(Fixture.batch());
    EventTrigger.Builder end =
        trigger(TriggerEvent.FINISHED)
            .resourceType(TriggerEvent.OF_JOB)
            .resource(id.toString())
            .offsetSeconds(20);
    assertEquals(Reply.ACCEPTED, set(end));
    assertEquals(Reply.rejected(SlurmError.ESLURM_TRIGGER_DUP), set(end));
    cluster.schedule();
    assertEquals(List.of(), look());
    cluster.end(id, 0);
    assertEquals(List.of(), look());
    assertEquals(List.of(), look());
    assertEquals(List.of(List.of("now", id.toString())), look());
    assertEquals(Reply.rejected(SlurmError.ESLURM_ALREADY_DONE), set(end));
  }

  @Test
  void onlyWhoSetItMayClearIt() {
    set(trigger(TriggerEvent.UP));
    TriggerId id = cluster.state().triggers().values().iterator().next().id();
    assertEquals(Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED), clear(Fixture.ALICE, id));
    assertEquals(Reply.rejected(SlurmError.ESRCH), clear(Fixture.ROOT, id.next()));
    assertEquals(Reply.ACCEPTED, clear(Fixture.ROOT, id));
    assertTrue(cluster.state().triggers().isEmpty());
  }

  private Reply clear(Caller caller, TriggerId id) {
    return cluster
        .apply(ClearTriggers.builder().time(cluster.now()).caller(caller).triggerId(id).build())
        .reply();
  }

  @ParameterizedTest
  @CsvSource({"25.05, drained", "25.11, fail"})
  void aFailingNodeFiresTheTriggerOfItsRelease(String release, String fired) {
    cluster.configure(config -> config.release(release));
    set(trigger(TriggerEvent.DRAINED).program("/site/tell drained"));
    set(trigger(TriggerEvent.FAIL).program("/site/tell fail"));
    update(NodeFlag.FAIL.bit(), "n1");
    assertEquals(List.of(List.of(fired, "n1")), look());
  }

  @Test
  void aNodeUpdateCountsAsAReconfiguration() {
    set(trigger(TriggerEvent.RECONFIGURED));
    set(trigger(TriggerEvent.RECONFIGURED | TriggerEvent.DOWN));
    update(NodeState.DOWN.value(), "n1");
    assertEquals(List.of(List.of("now", "reconfig"), List.of("now", "n1")), look());
  }

  @Test
  void creatingOrDeletingANodeCountsAsAReconfiguration() {
    Parameter room = Parameter.builder().name("MaxNodeCount").value("5").build();
    cluster.configure(config -> config.selectType("select/cons_tres").parameters(List.of(room)));
    set(trigger(TriggerEvent.RECONFIGURED).flags(TriggerEvent.STAYS));
    cluster.apply(
        CreateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(Fixture.NODE_LINES.read("NodeName=a1 State=FUTURE"))
            .build());
    assertEquals(List.of(List.of("now", "reconfig")), look());
    cluster.apply(
        DeleteNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("a1")))
            .build());
    assertEquals(List.of(List.of("now", "reconfig")), look());
  }

  @Test
  void aFiredTriggerCanBeSetAgainDuringItsOffset() {
    set(trigger(TriggerEvent.DOWN).offsetSeconds(600));
    update(NodeState.DOWN.value(), "n1");
    assertEquals(List.of(), look());
    assertEquals(Reply.ACCEPTED, set(trigger(TriggerEvent.DOWN).offsetSeconds(600)));
  }

  @Test
  void aNodeThatAJobGivesBackIsDrained() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2));
    cluster.schedule();
    set(trigger(TriggerEvent.DRAINED));
    update(NodeFlag.DRAIN.bit(), "n2");
    assertEquals(List.of(), look());
    cluster.update(id, JobChanges.builder().requiredNodes("n1"));
    assertEquals(List.of(List.of("now", "n2")), look());
  }

  @Test
  void aNodeThatAJobGivesBackIsIdleFromThenOn() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2));
    cluster.schedule();
    set(trigger(TriggerEvent.IDLE).resource("n2").offsetSeconds(20));
    assertEquals(List.of(), look());
    cluster.update(id, JobChanges.builder().requiredNodes("n1"));
    assertEquals(List.of(), look());
    assertEquals(List.of(List.of("now", "n2")), look());
  }

  /** MinJobAge passes before the next look while no controller leads. */
  @Test
  void aNodesFailureIsToldThoughItsJobIsForgotten() {
    JobId id = cluster.accepted(Fixture.batch().requeue(false));
    set(trigger(TriggerEvent.DOWN).resourceType(TriggerEvent.OF_JOB).resource(id.toString()));
    cluster.schedule();
    update(NodeState.DOWN.value(), "n1");
    cluster.pass(3600);
    assertEquals(List.of(List.of("now", id.toString())), look());
    assertFalse(cluster.state().jobs().contains(id));
  }
}
