package baton.controller.dispatch.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.command.Configure;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.EnergyReadings;
import baton.protocol.message.AcctGatherEnergy;
import baton.protocol.message.AcctGatherNodeResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** AcctGatherNodeFreq. */
final class EnergyPollTest {
  private static final MessageType POLL = MessageType.REQUEST_ACCT_GATHER_UPDATE;
  private static final AcctGatherEnergy READING =
      AcctGatherEnergy.builder()
          .currentWatts(345)
          .averageWatts(200)
          .baseConsumedEnergy(1)
          .consumedEnergy(9000)
          .previousConsumedEnergy(8000)
          .pollTime(1_700_000_000)
          .build();

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final RecordedChannel channel = new RecordedChannel();
  private final EnergyPoll poll =
      new EnergyPoll(
          new WorkerContext(
              log, time, new Quarantine(new RecordingFaultHandler(), time::monotonicNanos)),
          channel,
          new NodeTargets(new LookupCache<>(InetAddress::getByName, time, Runnable::run)));

  @BeforeEach
  void startCluster() {
    new OneNode(log, time, 4).join();
    pollEvery("30");
  }

  @Test
  void clientsSeeTheLastReadingUntilTheNodeIsOff() {
    pass(29);
    assertEquals(0, channel.all(POLL).size());
    pass(1);
    answer(READING);
    assertEquals(Optional.of(READING), EnergyReadings.shown(node()));
    Node off = node().toBuilder().flags(NodeFlag.POWERED_DOWN.bit()).build();
    assertEquals(Optional.empty(), EnergyReadings.shown(off));
  }

  @Test
  void aNodeWithoutASensorAddsNothingToTheLog() {
    int commands = log.commands().size();
    pass(30);
    answer(AcctGatherEnergy.builder().build());
    assertNull(node().energy());
    assertEquals(commands, log.commands().size());
  }

  @Test
  void aSlowNodeIsNotAskedTwiceAtOnce() {
    pass(90);
    assertEquals(1, channel.all(POLL).size());
    channel.last(POLL).fail(SendFailure.Reason.TIMEOUT);
    pass(30);
    assertEquals(2, channel.all(POLL).size());
  }

  @Test
  void onlyALeaderWithAnIntervalAsks() {
    log.lead(false);
    pass(60);
    log.lead(true);
    pollEvery("0");
    pass(60);
    assertEquals(0, channel.all(POLL).size());
  }

  private void pollEvery(String seconds) {
    Parameter frequency = Parameter.builder().name("AcctGatherNodeFreq").value(seconds).build();
    ClusterConfig config = log.state().config().toBuilder().parameters(List.of(frequency)).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
  }

  private void answer(AcctGatherEnergy energy) {
    RecordedChannel.Sent sent = channel.last(POLL);
    AcctGatherNodeResponse body = AcctGatherNodeResponse.builder().sensors(List.of(energy)).build();
    MessageType type = MessageType.RESPONSE_ACCT_GATHER_UPDATE;
    sent.told()
        .accept(sent.node(), new Replied(sent.node().release(), type, body, Optional.empty()));
    pass(1);
  }

  private Node node() {
    return log.state().nodes().require(OneNode.N1);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      poll.doWork();
    }
  }
}
