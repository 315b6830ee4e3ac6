package baton.shadow.compare;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterClock;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Reservation;
import baton.controller.rpc.ClientHandlers;
import baton.controller.rpc.handler.Administration;
import baton.controller.rpc.handler.Blobs;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.handler.SharedConfiguration;
import baton.controller.rpc.job.SubmitHosts;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.SchedulerStatistics;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.OverheardMessage;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What Baton would answer: the controller's own handlers, over a state that nobody keeps. What a
 * command would change is worked out for its reply and forgotten. Any thread.
 */
public final class OwnAnswers {
  private static final long PATIENCE_SECONDS = 10;

  /**
   * About the process that answers, and not about the cluster; or secret. And slurmctld's cache of
   * accounts: the shadow's own is made from that very answer.
   */
  private static final Set<MessageType> NOT_ASKED =
      EnumSet.of(
          MessageType.REQUEST_ASSOC_MGR_INFO,
          MessageType.REQUEST_AUTH_TOKEN,
          MessageType.REQUEST_CONTROL,
          MessageType.REQUEST_CONTROL_STATUS,
          MessageType.REQUEST_RECONFIGURE,
          MessageType.REQUEST_SHUTDOWN,
          MessageType.REQUEST_TAKEOVER);

  private final Blobs blobs;
  private final SharedConfiguration configuration;
  private final Identities identities;
  private final Set<MessageType> answered;
  private final Quarantine quarantine =
      new Quarantine(new ProcessFaultHandler(), TimeSource.system()::monotonicNanos);

  /**
   * @param blobs scripts of jobs
   * @param configuration the cluster's configuration
   * @param identities users of this host
   */
  public OwnAnswers(Blobs blobs, SharedConfiguration configuration, Identities identities) {
    this.blobs = blobs;
    this.configuration = configuration;
    this.identities = new WithoutAnybody(identities);
    Set<MessageType> types = EnumSet.noneOf(MessageType.class);
    types.addAll(table(ClusterState.empty(), Instant.EPOCH, "").standings().keySet());
    types.removeAll(NOT_ASKED);
    this.answered = types;
  }

  /** Whether there is an answer to compare with. */
  public boolean answers(MessageType question) {
    return answered.contains(question);
  }

  /**
   * Answers as Baton would if this were the cluster's state. Blocks while users are looked up.
   *
   * @param asker who asks
   * @param host the name of the asker's host
   * @return the answer as the asker would read it; empty if the connection is closed without one
   */
  Optional<OverheardMessage> answer(
      ClusterState state, ObservedRpc exchange, Caller asker, String host)
      throws InterruptedException {
    Request request =
        new Request(
            exchange.release(),
            exchange.type(),
            exchange.question(),
            asker,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            0);
    try {
      Answer answer =
          table(
                  asOf(exchange.goesByAccounts() ? Replay.withGres(state) : state, exchange.at()),
                  exchange.at(),
                  host)
              .handle(request)
              .toCompletableFuture()
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      return answer.messages().isEmpty()
          ? Optional.empty()
          : Optional.of(
              OverheardMessage.of(
                  answer.messages().get(0), answer.release().orElse(exchange.release())));
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(exchange.type() + " is not answered", e);
    }
  }

  /** Reservations begin with time, which nothing that slurmctld saves tells of. */
  private static ClusterState asOf(ClusterState saved, Instant now) {
    // as just started, it tells nobody that nothing has changed: saved states do not show that
    ClusterState state = saved.with(saved.facts().toBuilder().bootTime(now).build());
    for (Reservation one : saved.reservations().values()) {
      if (!one.begun() && Reservations.isActive(one, now)) {
        state = state.with(one.toBuilder().begun(true).build());
      }
    }
    return state;
  }

  /** Some answers tell of what the question has made: the state goes on for one of them. */
  private HandlerTable table(ClusterState begin, Instant now, String host) {
    AtomicReference<ClusterState> state = new AtomicReference<>(begin);
    HandlerTable.Builder table = HandlerTable.builder();
    RpcContext context =
        new RpcContext(
            command -> CompletableFuture.completedStage(carryOut(state, command)),
            state::get,
            blobs,
            configuration,
            new Nobody(),
            identities,
            new ClusterClock(new Stopped(now)),
            quarantine);
    new ClientHandlers(context, SubmitHosts.always(host)).register(table);
    return table.build(Gate.OPEN, quarantine);
  }

  private static Reply carryOut(AtomicReference<ClusterState> state, Command command) {
    Outcome outcome = StateMachine.apply(state.get(), command);
    state.set(outcome.next());
    return outcome.reply();
  }

  /** Whom the judge has made up is not looked for: the log would miss him once a minute. */
  private record WithoutAnybody(Identities host) implements Identities {
    @Override
    public CompletionStage<Optional<Identity>> of(Uid uid, Gid gid) {
      return uid.equals(PossibleRequesters.ANYBODY_ID)
          ? CompletableFuture.completedStage(Optional.empty())
          : host.of(uid, gid);
    }

    @Override
    public CompletionStage<List<String>> strangers(List<String> users) {
      return host.strangers(users);
    }

    @Override
    public CompletionStage<List<Long>> members(List<String> groups) {
      return host.members(groups);
    }

    @Override
    public CompletionStage<Set<String>> groupNames(Uid uid, Gid gid) {
      return uid.equals(PossibleRequesters.ANYBODY_ID)
          ? CompletableFuture.completedStage(Set.of())
          : host.groupNames(uid, gid);
    }

    @Override
    public Set<String> lastGroupNames(Uid uid, Gid gid) {
      return host.lastGroupNames(uid, gid);
    }

    @Override
    public CompletionStage<List<Long>> groupIds(List<String> groups) {
      return host.groupIds(groups);
    }
  }

  /** A clock that stands. */
  private record Stopped(Instant now) implements TimeSource {
    @Override
    public long monotonicNanos() {
      return 0;
    }
  }

  /** There is no controller to administer. */
  private static final class Nobody implements Administration {
    @Override
    public CompletionStage<SlurmError> reconfigure() {
      return CompletableFuture.completedStage(SlurmError.SLURM_SUCCESS);
    }

    @Override
    public void shutdown() {}

    @Override
    public CompletionStage<SlurmError> takeOver() {
      return CompletableFuture.completedStage(SlurmError.SLURM_SUCCESS);
    }

    @Override
    public SchedulerStatistics scheduling() {
      return SchedulerStatistics.NONE;
    }

    @Override
    public void resetScheduling() {}

    @Override
    public Optional<CompletionStage<byte[]>> askLeader(byte[] question) {
      return Optional.empty();
    }

    @Override
    public void doubtLaunch(Job job) {}
  }
}
