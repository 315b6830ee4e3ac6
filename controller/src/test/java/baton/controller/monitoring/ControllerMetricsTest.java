package baton.controller.monitoring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.command.Command;
import baton.controller.command.TimePassed;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.fault.Failure;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.CommandCodec;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.leader.SchedulerWorker;
import baton.controller.lua.LuaHost;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.query.tally.Tallies;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rpc.handler.RpcCounters;
import baton.controller.rpc.submit.lua.JobSubmitLua;
import baton.controller.rpc.submit.lua.Lookups;
import baton.controller.scheduler.Scheduler;
import baton.protocol.net.server.SlurmServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever is wrong, {@code /metrics} says it, and all else that it says. */
final class ControllerMetricsTest extends DispatcherScene {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Path MANUAL = Path.of("../docs/admin/monitor.md");
  private static final String NO_REQUEST_CAME = "\nbaton_rpc_seconds_count";
  private static final Pattern NAME = Pattern.compile("`(baton_[a-z_]+)");

  @TempDir private Path data;
  private final RecordingFaultHandler named = new RecordingFaultHandler();

  /** A rule that passes over one record, whatever it is asked. */
  private static Outcome passingOver(ClusterState state, Command command) {
    Outcome outcome = StateMachine.apply(state, command);
    Failure one = new Failure("ending job", 5, null, new IllegalStateException("planted"));
    return new Outcome(
        outcome.next(), outcome.reply(), outcome.delta(), outcome.owed(), List.of(one));
  }

  /** Servers that cannot be counted. */
  private static final class Uncountable extends AbstractList<SlurmServer> {
    @Override
    public SlurmServer get(int index) {
      throw new IllegalStateException("planted");
    }

    @Override
    public int size() {
      return 1;
    }
  }

  /** It bears no change. */
  private static final class Follower implements StateFollower<ClusterState, Delta> {
    @Override
    public void loaded(StateAt<ClusterState> current) {
      throw new IllegalStateException("planted");
    }

    @Override
    public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
      throw new IllegalStateException("planted");
    }
  }

  @Test
  void whatIsSetAsideIsCountedAndWhatCannotBeCountedIsNoNumber() throws Exception {
    try (Replicator<ClusterState, Reply, Delta> replicator =
        Replicator.start(
            ReplicationSettings.alone(data, "metrics"),
            new ReplicatedCluster(ControllerMetricsTest::passingOver),
            named)) {
      replicator.awaitLeading(PATIENCE);
      replicator.follow(new Follower());
      for (int i = 0; i < 3; i++) {
        byte[] command =
            CommandCodec.encode(TimePassed.builder().time(time.now()).build(), Format.V1);
        replicator
            .submit(command)
            .toCompletableFuture()
            .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
      ControllerMetrics metrics =
          new ControllerMetrics(
              replicator,
              dispatcher,
              new SchedulerWorker(log, Scheduler::plan, time, new WakeSignal(), quarantine),
              new Uncountable(),
              new RpcCounters(time.now()),
              new MemoryWatch(TimeSource.system()),
              () -> false);
      LuaHost host =
          new LuaHost(data.resolve("slurm.conf"), data, Optional.empty(), 1, ProcessBuilder::start);
      metrics.add(new JobSubmitLua(host, Lookups.NONE, time, () -> PATIENCE));
      metrics.add(new ClusterTimeWatch(() -> Duration.ZERO));
      String text = text(metrics, "delivering state changes to");
      assertHas(text, "baton_set_aside{task=\"ending job\"} 1.0");
      assertHas(text, "baton_connections_open NaN");
      assertHas(text, "baton_leader 1.0");
      assertHas(text, "baton_slurm_conf_differs 1.0");
      assertHas(text, "baton_jobs{state=\"running\"} 0.0");
      for (Matcher name = NAME.matcher(Files.readString(MANUAL)); name.find(); ) {
        assertHas(text + NO_REQUEST_CAME, "\n" + name.group(1));
      }
    }
    long told =
        named.reportedFaults().stream().filter(one -> one.startsWith("ending job 5")).count();
    assertTrue(told == 1, "named once: " + named.reportedFaults());
  }

  /** Followers are told by a thread of their own. */
  private static String text(ControllerMetrics metrics, String task) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    String text = metrics.text(new Tallies());
    while (!text.contains(task) && System.nanoTime() < end) {
      Thread.sleep(20);
      text = metrics.text(new Tallies());
    }
    assertHas(text, "baton_set_aside{task=\"" + task + "\"} 1.0");
    return text;
  }

  private static void assertHas(String text, String line) {
    assertTrue(text.contains(line), () -> line + " is missing in\n" + text);
  }
}
