package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.command.Command;
import baton.controller.command.CreateStep;
import baton.controller.command.RebootNodes;
import baton.controller.command.UpdateNodes;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Many nodes are taken from a --no-kill job that has a step on all nodes. */
final class UnderAWideStep {
  private static final JobId JOB = JobId.of(1);
  private static final long DOWN = NodeState.DOWN.value();

  private UnderAWideStep() {}

  static List<Event> events() {
    return List.of(
        Event.ofAll(
            "half of a step's nodes fail", size -> update(running(size, true), size / 2, DOWN)),
        Event.ofAll(
            "all nodes of a step fail, that of the script last",
            size -> update(running(size, true), size, DOWN)),
        Event.ofAll(
            "all nodes of an interactive step fail",
            size -> update(running(size, false), size, DOWN)),
        Event.ofAll(
            "half of a step's nodes are powered down by force",
            size ->
                update(
                    running(size, true),
                    size / 2,
                    NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit())),
        Event.ofAll(
            "all nodes of a step are rebooted by force",
            size -> {
              Fixture cluster = running(size, true);
              return Events.command(
                  cluster,
                  RebootNodes.builder()
                      .time(cluster.now())
                      .caller(Fixture.ROOT)
                      .nodes(cluster.state().order().names())
                      .force(true)
                      .build());
            }));
  }

  /** Sets the state of so many nodes, from the last one on. */
  private static Runnable update(Fixture cluster, int count, long state) {
    List<NodeName> nodes = new ArrayList<>(cluster.state().order().names());
    Collections.reverse(nodes);
    Command command =
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(nodes.subList(0, count))
            .state(state)
            .build();
    assertEquals(
        nodes.size() - count,
        StateMachine.apply(cluster.state(), command).next().index().holdings().size(),
        "nodes that the job keeps");
    return Events.command(cluster, command);
  }

  private static Fixture running(int size, boolean batch) {
    Fixture cluster = Events.cluster(size);
    cluster.configure(config ->
        config
            .parameters(List.of(setting("SuspendProgram", "/off"), setting("ResumeProgram", "/on")))
            .partitions(
                List.of(
                    cluster.state().config().partitions().get(0).toBuilder()
                        .suspendTimeSeconds(100)
                        .build())));
    cluster.accepted(
        Fixture.batch().batch(batch).minNodes(size).minCpus(size).killOnNodeFail(false));
    cluster.schedule();
    if (batch) {
      cluster.sendLaunch(JOB);
    }
    StepRequest step =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(size)
            .taskCount(size)
            .cpuCount(size)
            .taskDistribution(1)
            .host("login")
            .port(999)
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(JOB)
            .request(step)
            .build());
    assertEquals(1, cluster.state().steps().size());
    return cluster;
  }

  private static Parameter setting(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }
}
