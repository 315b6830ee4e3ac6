package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.command.DeleteReservation;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.ReservationChanges;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Gives a {@link RandomCluster} reservations as sites use them, and jobs that name them. */
public final class RandomReservations {
  private static final List<String> NAMES = List.of("course", "project", "service");
  private static final List<ReservationFlag> FLAGS =
      List.of(
          ReservationFlag.FLEXIBLE,
          ReservationFlag.MAGNETIC,
          ReservationFlag.PURGE_WHEN_IDLE,
          ReservationFlag.IGNORE_JOBS,
          ReservationFlag.NO_HOLD_JOBS);

  private final Random random;
  private final Fixture fixture;

  public RandomReservations(RandomCluster cluster, Random random) {
    this.random = random;
    this.fixture = cluster.fixture();
    fixture.configure(this::tune);
    cluster.addOptions(this::name);
  }

  private ClusterConfig.Builder tune(ClusterConfig.Builder config) {
    List<Parameter> parameters = new ArrayList<>(config.parameters());
    if (oneIn(4)) {
      parameters.add(Parameter.builder().name("ResvOverRun").value("10").build());
    }
    if (oneIn(4)) {
      config.schedulerParameters("bf_licenses");
    } else if (oneIn(6)) {
      config.schedulerType("sched/builtin");
    }
    return config.parameters(parameters);
  }

  private JobRequest.Builder name(JobRequest.Builder request) {
    if (oneIn(6)) {
      request.licenses("cad:1");
    }
    List<Reservation> all = existing();
    return all.isEmpty() || oneIn(2) ? request : request.reservation(any(all).name().value());
  }

  /** An administrator makes, changes or deletes reservations, and may drain or resume a node. */
  public void liveOn() {
    if (existing().isEmpty() || oneIn(2)) {
      create();
    }
    for (Reservation one : existing()) {
      if (oneIn(4)) {
        send(fixture, changes().name(one.name().value()), false);
      } else if (oneIn(8)) {
        DeleteReservation.Builder delete = DeleteReservation.builder().name(one.name().value());
        fixture.apply(delete.time(fixture.now()).caller(Fixture.ROOT).build());
      }
    }
    if (oneIn(3)) {
      NodeName node = any(nodes());
      fixture.setNode(node, (oneIn(2) ? NodeFlag.DRAIN : NodeFlag.RESUME).bit());
      // a resumed node that answers no ping goes down, with its jobs
      List<NodeResponse> answers = List.of(NodeResponse.builder().node(node).build());
      fixture.apply(NodesResponded.builder().time(fixture.now()).nodes(answers).build());
    }
  }

  private void create() {
    ReservationChanges.Builder wish =
        ReservationChanges.builder()
            .name(any(NAMES))
            .users(oneIn(6) ? "root" : "alice")
            .start(fixture.now().plusSeconds(oneIn(3) ? 0 : random.nextInt(14_400)))
            .durationMinutes(minutes())
            .flags(FLAGS.stream().filter(flag -> oneIn(6)).mapToLong(ReservationFlag::bit).sum());
    if (oneIn(3)) {
      flag(wish, oneIn(3) ? ReservationFlag.WEEKLY : ReservationFlag.DAILY);
    }
    if (oneIn(4)) {
      wish.licenses("cad:" + (1 + random.nextInt(2)));
    }
    switch (random.nextInt(8)) {
      case 0 -> flag(wish, ReservationFlag.MAINTENANCE).nodes(oneIn(2) ? "ALL" : someNodes());
      case 1 -> flag(wish, ReservationFlag.ANY_NODES).licenses("cad:1");
      case 2 -> flag(wish, ReservationFlag.REPLACE).nodeCount(count());
      case 3 -> flag(wish, ReservationFlag.REPLACE_DOWN).nodeCount(count());
      case 4 -> wish.nodeCount(count());
      case 5 -> wish.coreCount(count());
      default -> wish.nodes(someNodes());
    }
    create(fixture, wish);
  }

  /** Like the handler, searches for cores before it sends the command. */
  static void create(Fixture fixture, ReservationChanges.Builder wish) {
    if (wish.coreCount() != NoVal.NO_VAL) {
      Longs counts = Longs.of(wish.coreCount(), 0);
      wish.parts(PartSearch.of(fixture.state(), wish.build(), counts, fixture.now()).parts());
    }
    send(fixture, wish, true);
  }

  private ReservationChanges.Builder changes() {
    ReservationChanges.Builder changes = ReservationChanges.builder().flags(0);
    return switch (random.nextInt(7)) {
      case 0 -> changes.start(fixture.now().plusSeconds(random.nextInt(3600)));
      case 1 -> changes.durationMinutes(minutes());
      case 2 -> changes.nodes(someNodes());
      case 3 -> changes.nodeCount(count());
      case 4 -> changes.licenses(oneIn(2) ? "" : "cad:1");
      case 5 -> flag(changes, ReservationFlag.SKIP);
      default -> flag(changes, any(FLAGS));
    };
  }

  private static ReservationChanges.Builder flag(
      ReservationChanges.Builder changes, ReservationFlag flag) {
    return changes.flags(changes.flags() | flag.bit());
  }

  private static void send(Fixture fixture, ReservationChanges.Builder changes, boolean create) {
    fixture.reserve(changes.build(), create);
  }

  private List<Reservation> existing() {
    return List.copyOf(fixture.state().reservations().values());
  }

  private List<NodeName> nodes() {
    return fixture.state().order().names();
  }

  private String someNodes() {
    NodeName surely = any(nodes());
    return nodes().stream()
        .filter(node -> node.equals(surely) || oneIn(3))
        .map(NodeName::value)
        .collect(Collectors.joining(","));
  }

  private long count() {
    return 1L + random.nextInt(3);
  }

  private long minutes() {
    return 10L + random.nextInt(400);
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
