package baton.controller.apply.accounting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.Ledger;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.TimePassed;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdNodeState;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What slurmdbd hears when a node sleeps, boots or is drained. */
final class NodeRecordsTest {
  private static final NodeName NODE = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1).accounted();
  private final Ledger ledger = new Ledger();

  private List<Message> told() {
    ledger.check(cluster.state());
    return ledger.told();
  }

  private List<DbdNodeState> events() {
    return told().stream()
        .map(Message::body)
        .filter(DbdNodeState.class::isInstance)
        .map(DbdNodeState.class::cast)
        .toList();
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private static Parameter setting(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  private void powerDown() {
    cluster.configure(config ->
        config.parameters(
            List.of(
                Fixture.SLURMDBD,
                setting("SuspendProgram", "/sbin/suspend"),
                setting("ResumeProgram", "/sbin/resume"),
                setting("SuspendTime", "100"),
                setting("SuspendTimeout", "10"))));
    told();
    pass(101);
    pass(11);
  }

  /** sreport takes the time for planned only by this flag. */
  @Test
  void aNodeIsOutFromWhenItIsPoweredDown() {
    powerDown();
    List<DbdNodeState> events = events();
    assertEquals(1, events.size());
    assertEquals(NodeFlag.POWERED_DOWN.bit(), events.get(0).state() & NodeFlag.POWERED_DOWN.bit());
    assertEquals("Powered down after SuspendTimeout", events.get(0).reason());
  }

  @Test
  void aJobIsNotChargedForTheBootOfItsNode() {
    powerDown();
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(
        List.of(),
        told().stream().filter(one -> one.type() == MessageType.DBD_STEP_START).toList());
    cluster.pass(40);
    cluster.register(NODE, node -> node.bootTime(cluster.now()));
    List<Message> all = told();
    assertEquals(
        List.of(MessageType.DBD_JOB_START, MessageType.DBD_STEP_START),
        all.stream().map(Message::type).toList());
    assertEquals(cluster.now().getEpochSecond(), ((DbdJobStart) all.get(0).body()).startTime());
  }

  /** Its whole outage counted as idle. */
  @Test
  void aDrainedNodeIsOutOnceItsRequeuedJobHasLeft() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.setNode(NODE, NodeFlag.DRAIN.bit());
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    assertEquals(List.of(), events());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(NODE).build());
    assertEquals(1, events().size());
  }

  @Test
  void aFailingNodeIsNotOutWhileAJobRunsThere() {
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.setNode(NODE, NodeFlag.FAIL.bit());
    assertEquals(List.of(), events());
  }
}
