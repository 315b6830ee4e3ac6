package baton.controller.rpc.cluster;

import baton.controller.apply.change.Reply;
import baton.controller.apply.reservation.NameList;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.DeleteReservation;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateReservation;
import baton.controller.conf.GroupMembers;
import baton.controller.model.ClusterState;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.tres.TresOption;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReservationInfoRequest;
import baton.protocol.message.ReservationName;
import baton.protocol.message.ReservationRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reservations: shown to all, made and changed by SlurmUser and root. */
public final class ReservationHandlers {
  private final RpcContext context;

  public ReservationHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_RESERVATION_INFO, this::all);
    table.on(MessageType.REQUEST_CREATE_RESERVATION, request -> change(request, true));
    table.on(MessageType.REQUEST_UPDATE_RESERVATION, request -> change(request, false));
    table.on(MessageType.REQUEST_DELETE_RESERVATION, this::delete);
  }

  private CompletionStage<Answer> all(Request request) {
    ClusterState state = context.snapshots().current();
    long lastUpdate = ((ReservationInfoRequest) request.body()).lastUpdate();
    if (RequestAuthorization.isCurrent(
        lastUpdate, state.facts(), state.facts().reservationsChanged())) {
      return Replies.refusedNow(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    Requester requester = context.requester(request, state, 0);
    return ReservationAnswers.areWithheld(state, requester)
        ? callerName(request).thenApply(name -> answer(state, requester, name))
        : Replies.now(answer(state, requester, null));
  }

  private Answer answer(ClusterState state, Requester requester, String userName) {
    return context.answer(
        MessageType.RESPONSE_RESERVATION_INFO,
        failures -> ReservationAnswers.all(state, requester, userName, failures));
  }

  /** The caller's login name; null if nobody has his id. */
  private CompletionStage<String> callerName(Request request) {
    return context
        .identities()
        .of(request.caller().uid(), request.caller().gid())
        .thenApply(caller -> caller.map(Identities.Identity::name).orElse(null));
  }

  private CompletionStage<Answer> change(Request request, boolean create) {
    ReservationRequest asked = (ReservationRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.MANAGE_RESERVATIONS)) {
      return create ? Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING) : skip(request, asked);
    }
    return context
        .identities()
        .strangers(NameList.names(asked.users()))
        .thenCompose(strangers ->
            strangers.isEmpty()
                ? change(request, state, asked, create)
                : Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING));
  }

  private CompletionStage<Answer> change(
      Request request, ClusterState state, ReservationRequest asked, boolean create) {
    TresOption.Read read = TresOption.into(changes(asked).build(), asked.tres(), state.config());
    if (read.refusal() != null) {
      return Replies.refusedNow(new Reply.Rejected(read.refusal(), read.text()));
    }
    if (!create || !TresOption.isForParts(read.changes())) {
      return submit(request, state, read.changes(), create);
    }
    // a choice among many nodes is nothing for a network thread
    Instant now = context.now();
    Longs coreCounts = asked.coreCounts();
    return CompletableFuture.supplyAsync(
            () -> PartSearch.of(state, read.changes(), coreCounts, now))
        .thenCompose(found ->
            found.refusal() == null
                ? submit(
                    request, state, read.changes().toBuilder().parts(found.parts()).build(), true)
                : Replies.refusedNow(found.refusal()));
  }

  private CompletionStage<Answer> submit(
      Request request, ClusterState state, ReservationChanges asked, boolean create) {
    ReservationChanges changes = create ? asked : withAllGroups(state, asked);
    if (changes == null) {
      return Replies.refusedNow(SlurmError.ESLURM_GROUP_ID_MISSING);
    }
    List<String> groups = NameList.names(changes.groups());
    CompletionStage<List<Long>> members =
        groups.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : context.identities().members(groups);
    return members
        .thenApply(ids ->
            UpdateReservation.builder()
                .time(context.now())
                .caller(RequestAuthorization.caller(request, state))
                .create(create)
                .changes(changes.toBuilder().memberIds(members(state, ids)).build())
                .build())
        .thenCompose(command -> unlessInTheWay(state, command))
        .thenApply(reply ->
            reply instanceof Reply.ReservationMade made
                ? Answer.of(
                    MessageType.RESPONSE_CREATE_RESERVATION,
                    ReservationName.builder().name(made.name()).build())
                : Replies.done(reply));
  }

  private CompletionStage<Reply> unlessInTheWay(ClusterState state, UpdateReservation command) {
    if (!LocalDays.matter(state, command)) {
      return context.commands().submit(command);
    }
    return CompletableFuture.supplyAsync(
            () -> LocalDays.overlap(state, command, ZoneId.systemDefault()))
        .thenCompose(overlap ->
            overlap
                ? CompletableFuture.completedStage(
                    Reply.rejected(SlurmError.ESLURM_RESERVATION_OVERLAP))
                : context.commands().submit(command));
  }

  /**
   * Works out {@code Groups+=} and {@code Groups-=}: the members of all that remain are looked up
   * here. Null if the text is wrong.
   */
  static ReservationChanges withAllGroups(ClusterState state, ReservationChanges asked) {
    Reservation before = Reservations.find(state.reservations(), asked.name()).orElse(null);
    if (before == null || asked.groups() == null) {
      return asked;
    }
    String meant = NameList.meant(asked.groups());
    if (meant == null) {
      return null;
    }
    String groups = NameList.changed(before.groups(), meant, false);
    return asked.toBuilder().groups(groups == null ? "" : groups).build();
  }

  private static Longs members(ClusterState state, List<Long> found) {
    return GroupMembers.ofReservation(
        found, state.config().slurmUserUid(), EmulatedRelease.of(state.config()));
  }

  private static ReservationChanges.Builder changes(ReservationRequest asked) {
    return ReservationChanges.builder()
        .name(asked.name())
        .start(time(asked.startTime()))
        .end(time(asked.endTime()))
        .durationMinutes(asked.duration())
        .flags(asked.flags())
        .nodeCount(count(asked.nodeCounts(), asked.nodeCount()))
        .coreCount(count(asked.coreCounts(), asked.coreCount()))
        .nodes(asked.nodeList())
        .features(asked.features())
        .licenses(asked.licenses())
        .partition(asked.partition())
        .allowedPartitions(asked.allowedPartitions())
        .qos(asked.qos())
        .users(asked.users())
        .accounts(asked.accounts())
        .groups(asked.groups())
        .burstBuffer(asked.burstBuffer())
        .comment(asked.comment())
        .maxStartDelaySeconds(asked.maxStartDelay())
        .purgeAfterSeconds(asked.purgeCompletionTime());
  }

  private static Instant time(long seconds) {
    return seconds == NoVal.NO_VAL ? null : WireTimes.instant(seconds);
  }

  /** Up to 23.02 there are several numbers, whose sum counts. */
  private static long count(Longs several, long one) {
    return several.isEmpty() ? one : Math.min(several.stream().sum(), NoVal.NO_VAL - 1);
  }

  /** All that its users may change is that it is left out once. */
  private CompletionStage<Answer> skip(Request request, ReservationRequest asked) {
    boolean skips = asked.flags() != NoVal.NO_VAL64 && ReservationFlag.SKIP.isIn(asked.flags());
    return skips
        ? asItsUser(
            request,
            asked.name(),
            caller ->
                UpdateReservation.builder()
                    .time(context.now())
                    .caller(caller)
                    .changes(
                        ReservationChanges.builder()
                            .name(asked.name())
                            .flags(ReservationFlag.SKIP.bit())
                            .build())
                    .build())
        : Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
  }

  private CompletionStage<Answer> delete(Request request) {
    String name = ((ReservationName) request.body()).name();
    if (name == null && context.access(request).may(Permission.MANAGE_RESERVATIONS)) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    return asItsUser(
        request,
        name,
        caller ->
            DeleteReservation.builder().time(context.now()).caller(caller).name(name).build());
  }

  /**
   * Carries out what operators may do, and users of the reservation if that is theirs: whether it
   * is depends on the release, and is decided before anything is written.
   */
  private CompletionStage<Answer> asItsUser(
      Request request, String name, Function<Caller, Command> command) {
    return callerName(request)
        .thenCompose(userName -> {
          ClusterState state = context.snapshots().current();
          Caller caller = RequestAuthorization.caller(request, state);
          boolean may =
              caller.operator()
                  || Reservations.find(state.reservations(), name)
                      .filter(one -> Reservations.isTheirs(one, state.config()))
                      .filter(one -> isFor(one, caller, userName, state))
                      .isPresent();
          return may
              ? context
                  .commands()
                  .submit(command.apply(caller.toBuilder().operator(true).build()))
                  .thenApply(Replies::done)
              : Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
        });
  }

  private static boolean isFor(
      Reservation reservation, Caller caller, String userName, ClusterState state) {
    return ReservationAccess.isFor(state, reservation, caller.uid(), userName);
  }
}
