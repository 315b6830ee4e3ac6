package baton.shadow.running;

import baton.controller.auth.plugin.Authentication;
import baton.controller.conf.ControllerHost;
import baton.controller.conf.SlurmConf;
import baton.controller.model.flag.ShowFlag;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.SeenController;
import baton.controller.startup.SeenController.Role;
import baton.protocol.auth.Audience;
import baton.protocol.auth.Authenticator;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.message.ReservationInfo;
import baton.protocol.message.ReservationInfoRequest;
import baton.protocol.message.ReservationInfoResponse;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.message.StatisticsRequest;
import baton.protocol.message.StatisticsResponse;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the controllers of slurm.conf answer when they are asked as a client does: for the
 * configuration, and the first that gives it for the nodes, once each.
 *
 * @param askedAt by the clock of this host
 * @param answeredAt when the last answer was there, by the same clock
 * @param answers one for each address and port of each SlurmctldHost, in their order
 * @param nodes the nodes as that controller knows them; empty if it did not tell, or was not asked
 */
public record RunningController(
    Instant askedAt, Instant answeredAt, List<Response> answers, Optional<NodeInfoResponse> nodes) {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /**
   * Less than for an answer: who has no credential has asked nobody, and must not take it for
   * silence.
   */
  private static final Duration MUNGE_PATIENCE = Duration.ofSeconds(5);

  /** With 0 slurmctld would reset them. */
  private static final int GET_STATISTICS = 1;

  /**
   * What one controller said.
   *
   * @param place as {@code ctl:6817}
   * @param address the same for programs; unresolved if no host is called so
   * @param spoken the release that it was asked in
   * @param configuration what it runs with; empty if it did not tell
   * @param silence why not
   * @param standsBy whether it is there to take over from another
   */
  public record Response(
      String place,
      InetSocketAddress address,
      Release spoken,
      Optional<ClusterConfiguration> configuration,
      Optional<SendFailure> silence,
      boolean standsBy) {

    /**
     * Whether it holds the port, and hangs or answers with an error, as one without a leader does.
     */
    public boolean isStuck() {
      return silence
          .map(SendFailure::reason)
          .filter(SendFailure.Reason::mayHaveArrived)
          .isPresent();
    }

    /** What it is; empty if nothing is there. */
    Optional<SeenController> seen(SlurmConf conf) {
      if (configuration.isPresent()) {
        long boot = configuration.get().bootTime();
        return Optional.of(
            new SeenController(
                place, Role.IN_CHARGE, boot, () -> ControllerProof.isGiven(conf, address, spoken)));
      }
      SendFailure.Reason reason = silence.map(SendFailure::reason).orElseThrow();
      boolean absent =
          reason == SendFailure.Reason.REFUSED || reason == SendFailure.Reason.UNREACHABLE;
      Role standing = standsBy ? Role.STANDS_BY : Role.SILENT;
      return absent
          ? Optional.empty()
          : Optional.of(new SeenController(place, standing, 0, () -> false));
    }
  }

  /** The first controller that told its configuration. */
  public Optional<Response> live() {
    return answers.stream().filter(answer -> answer.configuration().isPresent()).findFirst();
  }

  /** The release of that one; empty if there is none, or Baton does not know its release. */
  public Optional<Release> release() {
    return live()
        .flatMap(Response::configuration)
        .map(ClusterConfiguration::version)
        .flatMap(ControllerOptions::releaseOf);
  }

  /** Whether every host says that nothing listens there: one that is only busy listens. */
  public boolean isNobodyThere() {
    return answers.stream()
        .allMatch(one ->
            one.silence()
                .filter(silence -> silence.reason() == SendFailure.Reason.REFUSED)
                .isPresent());
  }

  /** Where slurmctld stands by: it would take the cluster when the others are gone. */
  public List<String> standbys() {
    return answers.stream().filter(Response::standsBy).map(Response::place).toList();
  }

  /** What each is, for a controller that must not be the second one. */
  public List<SeenController> seen(SlurmConf conf) {
    return answers.stream().flatMap(answer -> answer.seen(conf).stream()).toList();
  }

  /**
   * Asks all controllers of slurm.conf, and one for its nodes. Blocks, some seconds at most.
   *
   * @param likely the release that is tried first: one that is not understood leaves a line in the
   *     log of slurmctld
   */
  public static RunningController ask(SlurmConf conf, Release likely) {
    return ask(conf, likely, true);
  }

  /** The same without the nodes. */
  public static RunningController look(SlurmConf conf, Release likely) {
    return ask(conf, likely, false);
  }

  private static RunningController ask(SlurmConf conf, Release likely, boolean withNodes) {
    Instant begun = Instant.now();
    Set<Release> releases = new LinkedHashSet<>(List.of(likely));
    releases.addAll(Release.COMMON);
    return asking(
        conf,
        List.copyOf(releases),
        asking -> {
          List<Response> answers = asking.all(conf);
          RunningController all =
              new RunningController(begun, Instant.now(), answers, Optional.empty());
          if (!withNodes) {
            return all;
          }
          Optional<NodeInfoResponse> nodes = all.live().flatMap(asking::nodes);
          return new RunningController(begun, Instant.now(), answers, nodes);
        },
        () -> new RunningController(begun, Instant.now(), List.of(), Optional.empty()));
  }

  /** All partitions as a controller that runs shows them; none if it does not tell. Blocks. */
  public static List<PartitionInfo> partitions(SlurmConf conf, Response live) {
    return asking(conf, List.of(live.spoken()), asking -> asking.partitions(live), () -> List.of());
  }

  /** The names of a running controller's reservations; empty if it does not tell. Blocks. */
  public static Optional<List<String>> reservations(SlurmConf conf, Response live) {
    return asking(
        conf, List.of(live.spoken()), asking -> asking.reservations(live), Optional::empty);
  }

  /** What sdiag would show of a controller that runs; empty if it does not tell. Blocks. */
  public static Optional<SchedulingStatistics> statistics(SlurmConf conf, Response live) {
    return asking(conf, List.of(live.spoken()), asking -> asking.statistics(live), Optional::empty);
  }

  /**
   * @param without what comes of it where there is no munge
   */
  private static <T> T asking(
      SlurmConf conf, List<Release> releases, Function<Asking, T> questions, Supplier<T> without) {
    try (EventLoops loops = new EventLoops(1);
        Authenticator auth = Authentication.of(conf).authenticator(MUNGE_PATIENCE);
        SlurmClient client = new SlurmClient(loops, auth, SlurmClient.Settings.DEFAULT)) {
      return questions.apply(new Asking(client, releases));
    } catch (UnsatisfiedLinkError noMunge) {
      return without.get();
    }
  }

  /** Where a controller may listen. */
  private record ListenAddress(String name, InetSocketAddress address) {
    static List<ListenAddress> of(SlurmConf conf) {
      List<ListenAddress> places = new ArrayList<>();
      for (ControllerHost host : conf.controllers()) {
        for (int i = 0; i < conf.slurmctldPortCount(); i++) {
          int port = conf.slurmctldPort() + i;
          for (InetSocketAddress address : addresses(host.address(), port)) {
            places.add(new ListenAddress(host.name() + ":" + port, address));
          }
        }
      }
      return places;
    }

    private static List<InetSocketAddress> addresses(String host, int port) {
      try {
        List<InetSocketAddress> all = new ArrayList<>();
        for (InetAddress address : InetAddress.getAllByName(host)) {
          all.add(new InetSocketAddress(address, port));
        }
        return Collections.unmodifiableList(all);
      } catch (UnknownHostException e) {
        return List.of(InetSocketAddress.createUnresolved(host, port));
      }
    }
  }

  /** One round of questions. */
  private record Asking(SlurmClient client, List<Release> releases) {
    /** All at once: who does not answer holds up no other. */
    List<Response> all(SlurmConf conf) {
      List<CompletableFuture<Response>> answers = new ArrayList<>();
      for (ListenAddress place : ListenAddress.of(conf)) {
        answers.add(one(place, 0).toCompletableFuture());
      }
      return answers.stream().map(CompletableFuture::join).toList();
    }

    /** Asks in one release after the other, until one is understood. */
    private CompletionStage<Response> one(ListenAddress place, int next) {
      Release release = releases.get(next);
      return send(
              place.address(), release, MessageType.REQUEST_BUILD_INFO, BuildInfoRequest.DEFAULT)
          .thenCompose(outcome -> {
            Response answer = answer(place, release, outcome);
            return isOtherwiseAsked(answer) && next + 1 < releases.size()
                ? one(place, next + 1)
                : CompletableFuture.completedStage(answer);
          });
    }

    /** Who has no time for one question has none for the next. */
    private static boolean isOtherwiseAsked(Response answer) {
      return !answer.standsBy()
          && answer
              .silence()
              .map(SendFailure::reason)
              .filter(reason -> reason.mayHaveArrived() && reason != SendFailure.Reason.TIMEOUT)
              .isPresent();
    }

    private static Response answer(ListenAddress place, Release release, SendOutcome outcome) {
      if (outcome instanceof Replied reply
          && reply.body() instanceof ClusterConfiguration configuration) {
        return new Response(
            place.name(),
            place.address(),
            release,
            Optional.of(configuration),
            Optional.empty(),
            false);
      }
      return new Response(
          place.name(),
          place.address(),
          release,
          Optional.empty(),
          Optional.of(silence(outcome)),
          standsBy(outcome));
    }

    private Optional<NodeInfoResponse> nodes(Response live) {
      NodeInfoRequest all = NodeInfoRequest.builder().showFlags(ShowFlag.ALL.bit()).build();
      return ask(live, MessageType.REQUEST_NODE_INFO, all, NodeInfoResponse.class);
    }

    private List<PartitionInfo> partitions(Response live) {
      PartitionInfoRequest all =
          PartitionInfoRequest.builder().showFlags(ShowFlag.ALL.bit()).build();
      return ask(live, MessageType.REQUEST_PARTITION_INFO, all, PartitionInfoResponse.class)
          .map(PartitionInfoResponse::partitions)
          .orElse(List.of());
    }

    private Optional<List<String>> reservations(Response live) {
      return ask(
              live,
              MessageType.REQUEST_RESERVATION_INFO,
              ReservationInfoRequest.DEFAULT,
              ReservationInfoResponse.class)
          .map(all -> all.reservations().stream().map(ReservationInfo::name).toList());
    }

    private Optional<SchedulingStatistics> statistics(Response live) {
      StatisticsRequest get = StatisticsRequest.builder().command(GET_STATISTICS).build();
      return ask(live, MessageType.REQUEST_STATS_INFO, get, StatisticsResponse.class)
          .map(StatisticsResponse::scheduling);
    }

    private <T> Optional<T> ask(Response live, MessageType type, Object question, Class<T> answer) {
      SendOutcome outcome =
          send(live.address(), live.spoken(), type, question).toCompletableFuture().join();
      return outcome instanceof Replied reply && answer.isInstance(reply.body())
          ? Optional.of(answer.cast(reply.body()))
          : Optional.empty();
    }

    private CompletionStage<SendOutcome> send(
        InetSocketAddress address, Release release, MessageType type, Object body) {
      if (address.isUnresolved()) {
        return CompletableFuture.completedStage(
            new SendFailure(
                SendFailure.Reason.UNREACHABLE, "cannot resolve host " + address.getHostString()));
      }
      SendOptions options = SendOptions.to(Audience.anyone()).within(PATIENCE);
      return client.send(address, release, new Message(type, body), options);
    }

    private static boolean standsBy(SendOutcome outcome) {
      return outcome instanceof Replied reply
          && reply.returnCode().orElse(0) == SlurmError.ESLURM_IN_STANDBY_MODE.wireNumber();
    }

    private static SendFailure silence(SendOutcome outcome) {
      if (outcome instanceof SendFailure failure) {
        return failure;
      }
      String code =
          outcome instanceof Replied reply && reply.returnCode().isPresent()
              ? ", but error " + reply.returnCode().getAsLong()
              : "";
      return new SendFailure(
          SendFailure.Reason.MALFORMED, "it did not return its configuration" + code);
    }
  }
}
