package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.command.Command;
import baton.controller.model.ClusterState;
import java.util.List;
import java.util.stream.Stream;

/**
 * The events that {@link EventGrowthTest} looks at. Whoever adds a rule that much depends on adds
 * its event: a cluster of any size, and the command.
 */
public final class Events {
  private static final int MANY = 1_000_000;

  private Events() {}

  /** All of them. */
  public static List<Event> all() {
    return Stream.of(
            AmongManyJobs.events(),
            AmongManyNodes.events(),
            AmongManyUsers.events(),
            AtALikelyLimit.events(),
            BehindUnplaceableJobs.events(),
            WithReservations.events(),
            UnderGangScheduling.events(),
            OfAllNodes.events(),
            OfAllTasks.events(),
            OfAWideJob.events(),
            UnderAWideStep.events(),
            OwedPrograms.events())
        .flatMap(List::stream)
        .toList();
  }

  /** A cluster that takes any number of jobs. */
  static Fixture cluster(int nodes) {
    Fixture cluster = Fixture.withNodes(nodes);
    cluster.configure(config -> config.maxJobCount(MANY).maxArraySize(MANY));
    return cluster;
  }

  /** Commands that are carried out one after the other, each time from the state as it is now. */
  static Runnable commands(Fixture cluster, List<? extends Command> commands) {
    ClusterState start = cluster.state();
    return () -> {
      ClusterState state = start;
      for (Command command : commands) {
        state = Fixture.sound(StateMachine.apply(state, command)).next();
      }
    };
  }

  /** As {@link #commands}, for one. */
  static Runnable command(Fixture cluster, Command command) {
    return commands(cluster, List.of(command));
  }
}
