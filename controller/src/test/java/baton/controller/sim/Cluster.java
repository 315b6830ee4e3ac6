package baton.controller.sim;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.check.Auditor;
import baton.controller.clock.TimeSource;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.model.ClusterState;
import baton.controller.replication.state.ReplicatedState;
import baton.protocol.message.ResourceAllocationList;
import baton.protocol.message.ResourceAllocationResponse;
import baton.protocol.net.client.SendOutcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** All machines of a simulated cluster, and the ways between them. */
final class Cluster implements ControllerMachine.World {
  private static final long START_SECONDS = 1_700_000_000;
  private static final int MOST_DRIFT_PER_MILLION = 2000;
  private static final int MOST_OFFSET_MILLIS = 2000;

  private final ClusterShape shape;
  private final Plant plant;
  private final Trace trace;
  private final Timeline timeline;
  private final Network network;
  private final Auditor auditor;
  private final List<ControllerMachine> controllers = new ArrayList<>();
  private final List<Slurmd> nodes = new ArrayList<>();
  private final Users users;
  private final StepUsers steps;
  private final Trouble trouble;
  private final Moments moments;
  private final PowerSwitches switches;
  private final CtldScripts ctldScripts;

  Cluster(ClusterShape shape, Plant plant, Trace trace, Chance chance) {
    this.shape = shape;
    this.plant = plant;
    this.trace = trace;
    this.timeline = new Timeline(trace);
    this.network = new Network(timeline, chance.of("network"), hosts());
    this.trouble = new Trouble(this);
    this.moments = new Moments(this, chance.of("moments"));
    this.auditor = new Auditor(timeline::now, START_SECONDS, shape.memoryMiB(), shape.tiers());
    for (int id = 0; id < shape.controllers(); id++) {
      Chance own = chance.of("controller" + id);
      controllers.add(new ControllerMachine(id, this, plant::disk, clock(own), own));
    }
    for (int node = 0; node < shape.nodes(); node++) {
      Chance own = chance.of("node" + node);
      NodeLink link = new NodeLink(this, shape.controllers() + node);
      nodes.add(new Slurmd(ClusterShape.nodeName(node), this, clock(own), own, link));
    }
    switches = new PowerSwitches(this, chance.of("switches"));
    ctldScripts = new CtldScripts(this, chance.of("ctld"));
    steps = new StepUsers(this, chance.of("steps"));
    users = new Users(this, steps, chance.of("users"), hosts() - 1);
    controllers.forEach(ControllerMachine::start);
  }

  private MachineClock clock(Chance own) {
    Instant start =
        Instant.ofEpochSecond(START_SECONDS).plusMillis(own.between(0, MOST_OFFSET_MILLIS));
    return new MachineClock(
        timeline, start, own.between(-MOST_DRIFT_PER_MILLION, MOST_DRIFT_PER_MILLION));
  }

  /** Controllers, then nodes, then users. */
  int hosts() {
    return shape.controllers() + shape.nodes() + 1;
  }

  Users users() {
    return users;
  }

  List<Slurmd> nodes() {
    return nodes;
  }

  Slurmd node(String name) {
    return nodes.get(hostOf(name) - shape.controllers());
  }

  /** A node's place in the network. */
  int hostOf(String node) {
    return shape.controllers() + Integer.parseInt(node.substring(1)) - 1;
  }

  StepUsers steps() {
    return steps;
  }

  PowerSwitches switches() {
    return switches;
  }

  @Override
  public ScriptRunner programs(ControllerLife from) {
    return plant.programs(ctldScripts.runnerOf(from, switches.runnerOf(from)), from);
  }

  Trouble trouble() {
    return trouble;
  }

  @Override
  public Moments moments() {
    return moments;
  }

  @Override
  public ClusterShape shape() {
    return shape;
  }

  @Override
  public Timeline timeline() {
    return timeline;
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Auditor auditor() {
    return auditor;
  }

  @Override
  public Trace trace() {
    return trace;
  }

  @Override
  public Plant plant() {
    return plant;
  }

  @Override
  public List<ControllerMachine> controllers() {
    return controllers;
  }

  @Override
  public ReplicatedState<ClusterState, Reply, Delta> replicated(TimeSource clock) {
    return plant.replicated(new ReplicatedCluster(), clock);
  }

  @Override
  public NodeChannel nodeChannel(ControllerLife from) {
    return plant.channel(new SimulatedChannel(this, from), from);
  }

  @Override
  public ClientChannel clientChannel(ControllerLife from) {
    return (host, port, release, message, reader, replyExpected, told) -> {
      if (steps.hasOpened(port)) {
        steps.send(from, port, message, told);
        return;
      }
      network.<SendOutcome>ask(
          from.machine().id(),
          from.process(),
          hosts() - 1,
          users::process,
          answer -> answer.accept(users.receive(port, granted(message.body()))),
          answered -> told.accept(SimulatedChannel.outcome(answered)));
    };
  }

  /** The job that a message grants; 0 for none. */
  private static long granted(Object body) {
    Object first = body instanceof ResourceAllocationList all ? all.allocations().get(0) : body;
    return first instanceof ResourceAllocationResponse grant ? grant.jobId().value() : 0;
  }
}
