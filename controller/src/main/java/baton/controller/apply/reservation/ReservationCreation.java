package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.reservation.nodes.NodeConflicts;
import baton.controller.apply.reservation.nodes.ReplacedNodes;
import baton.controller.apply.reservation.nodes.ReservationNodes;
import baton.controller.apply.reservation.nodes.StoredReservations;
import baton.controller.apply.submission.FeatureCheck;
import baton.controller.apply.submission.PartitionChoice;
import baton.controller.command.ReservationChanges;
import baton.controller.model.ClusterFacts;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Counts;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * Reservations made by hand: slurmctld's checks, in its order.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class ReservationCreation {
  /** How far times may lie in the past. */
  private static final long LATE_SECONDS = 600;

  private static final int MOST = 9999;

  /** The end that slurmctld gives a reservation without one. It lies in 2106. */
  private static final Instant NEVER = Instant.ofEpochSecond(NoVal.INFINITE);

  private ReservationCreation() {}

  static Reply create(Change change, ReservationChanges wanted, long flags) {
    Reply ofCores = ReservationParts.refusalOfCores(change, wanted);
    if (ofCores != null) {
      return ofCores;
    }
    Reservation.Builder made = Reservation.builder().flags(flags);
    SlurmError refusal = times(change, wanted, made);
    Reply ofFlags = refusal == null ? RepeatFlags.refusalOfNew(change, flags) : null;
    if (refusal == null && ofFlags == null) {
      ofFlags = ReplacedNodes.refusalOfNew(change, wanted, flags);
    }
    if (ofFlags != null) {
      return ofFlags;
    }
    if (refusal == null) {
      refusal = partition(change, wanted, made);
    }
    if (refusal == null) {
      refusal = people(change, wanted, made);
    }
    if (refusal == null) {
      refusal = AllowedJobs.set(change, wanted, made);
    }
    Reservation draft = made.build();
    boolean floats = Reservations.has(draft, ReservationFlag.FLOATING);
    if (refusal == null) {
      refusal = ReservedLicenses.set(change, wanted, made);
    }
    if (refusal == null && floats && Reservations.hasAny(draft, ReservationFlag.REPEATING)) {
      return RepeatFlags.floating(change);
    }
    if (refusal == null) {
      refusal = nodes(change, wanted, made);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    ClusterFacts facts = change.facts();
    long id = nextId(change);
    String name = wanted.name() == null ? "" : wanted.name();
    if (name.isEmpty()) {
      name = madeUp(made.build(), id);
    } else if (Reservations.find(change.reservations(), name).isPresent()) {
      // which slurmctld has used up a number for
      change.put(facts.toBuilder().lastReservationId(id));
      return new Reply.Accepted(SlurmError.ESLURM_RESERVATION_NAME_DUP);
    }
    if (id == 0 || Reservations.find(change.reservations(), name).isPresent()) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_INVALID);
    }
    ReservationUpdates.others(wanted, made);
    if (!ReservationAccess.isForKnown(change.state(), made.build())) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_ACCOUNT);
    }
    StoredReservations.put(change, made.id(id).name(ReservationName.of(name)).build());
    return new Reply.ReservationMade(name);
  }

  /** The next number that none has; 0 if there are too many. */
  private static long nextId(Change change) {
    long id = change.facts().lastReservationId();
    for (int i = 0; i < MOST; i++) {
      id = id >= MOST ? 1 : id + 1;
      long next = id;
      if (change.reservations().values().stream().noneMatch(one -> one.id() == next)) {
        return id;
      }
    }
    return 0;
  }

  /** After the first account, user or group. */
  private static String madeUp(Reservation made, long id) {
    String list = made.accounts() != null ? made.accounts() : made.users();
    list = list == null ? made.groups() : list;
    return (list == null ? "resv" : NameList.names(list).get(0)) + "_" + id;
  }

  private static SlurmError times(
      Change change, ReservationChanges wanted, Reservation.Builder made) {
    Instant now = change.now();
    boolean floats = ReservationFlag.FLOATING.isIn(made.build().flags());
    Instant start = wanted.start() == null ? now : wanted.start();
    Instant earliest = now.minusSeconds(LATE_SECONDS);
    if (floats && start.isBefore(now)) {
      start = now;
    }
    boolean endsBefore = wanted.end() != null && wanted.end().isBefore(earliest);
    long minutes = wanted.durationMinutes();
    long lasts = minutes == NoVal.INFINITE ? ReservationUpdates.YEAR_MINUTES : minutes;
    Instant end = wanted.end() == null ? start.plusSeconds(60 * lasts) : wanted.end();
    boolean isForced = ReservationFlag.FORCE_START.isIn(made.flags());
    if ((isForced ? end : start).isBefore(earliest) || endsBefore) {
      return SlurmError.ESLURM_INVALID_TIME_VALUE;
    }
    boolean endless =
        wanted.end() == null
            && minutes == 0
            && change.follows(ReservationRule.ZERO_DURATIONS_ARE_ENDLESS);
    made.start(start).end(endless ? NEVER : end).durationMinutes(minutes);
    if (floats) {
      made.floatsBySeconds(Counts.kept(start.getEpochSecond() - now.getEpochSecond()));
    }
    return null;
  }

  private static SlurmError partition(
      Change change, ReservationChanges wanted, Reservation.Builder made) {
    boolean all = "ALL".equalsIgnoreCase(wanted.nodes());
    boolean ofPartition = ReservationFlag.PARTITION_NODES.isIn(made.build().flags());
    String name = wanted.partition() == null ? "" : wanted.partition();
    if (name.isEmpty()) {
      return ofPartition || isLeftEmpty(change, wanted.partition())
          ? SlurmError.ESLURM_INVALID_PARTITION_NAME
          : null;
    }
    if (change.partition(PartitionName.of(name)) == null) {
      return SlurmError.ESLURM_INVALID_PARTITION_NAME;
    }
    made.partition(PartitionName.of(name));
    return ofPartition && !all ? SlurmError.ESLURM_INVALID_NODE_NAME : null;
  }

  /**
   * An unset shell variable gives such a value. Ignoring it would reserve for others, or elsewhere.
   */
  private static boolean isLeftEmpty(Change change, String text) {
    return "".equals(text) && change.follows(ReservationRule.EMPTY_NAMES_ARE_REFUSED);
  }

  private static SlurmError people(
      Change change, ReservationChanges wanted, Reservation.Builder made) {
    String users =
        isLeftEmpty(change, wanted.users()) ? "" : ReservationUpdates.orNull(wanted.users());
    String groups =
        isLeftEmpty(change, wanted.groups()) ? "" : ReservationUpdates.orNull(wanted.groups());
    String accounts = ReservationUpdates.orNull(wanted.accounts());
    if (users != null && groups != null) {
      return SlurmError.ESLURM_RESERVATION_USER_GROUP;
    }
    boolean forJobs = AllowedJobs.areNamed(change, wanted.qos(), wanted.allowedPartitions());
    if (users == null && groups == null && accounts == null && !forJobs) {
      return SlurmError.ESLURM_RESERVATION_EMPTY;
    }
    if (accounts != null && (!NameList.isUniform(accounts) || areUnknown(change, accounts))) {
      return SlurmError.ESLURM_INVALID_ACCOUNT;
    }
    if (users != null && (users.isEmpty() || !NameList.isUniform(users))) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (groups != null && (groups.isEmpty() || wanted.memberIds().isEmpty())) {
      return SlurmError.ESLURM_GROUP_ID_MISSING;
    }
    made.users(users).groups(groups).accounts(accounts).memberIds(wanted.memberIds());
    return null;
  }

  /** Without enforcement, an unknown account is the last thing that slurmctld notices. */
  private static boolean areUnknown(Change change, String accounts) {
    return AccountingSettings.enforcesAssociations(change.config())
        && !ReservationAccess.isForKnown(
            change.state(), Reservation.builder().accounts(accounts).build());
  }

  private static SlurmError nodes(
      Change change, ReservationChanges wanted, Reservation.Builder made) {
    if (isLeftEmpty(change, wanted.nodes())) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    Reservation draft = made.build();
    boolean named = wanted.nodes() != null && !wanted.nodes().isEmpty();
    if (named) {
      List<NodeName> nodes = ReservationNodes.named(change, draft, wanted.nodes());
      if (nodes == null || nodes.isEmpty()) {
        return SlurmError.ESLURM_INVALID_NODE_NAME;
      }
      made.nodes(nodes).flags(ChangedFlags.named(draft.flags(), wanted.nodes()));
    }
    if (ReservationParts.areAskedFor(change, wanted)) {
      return ReservationParts.reserve(change, wanted, made);
    }
    if (named) {
      return NodeConflicts.refusal(change, made.build());
    }
    if (Reservations.has(draft, ReservationFlag.ANY_NODES)) {
      // it is for licences alone
      return draft.licenses() == null ? SlurmError.ESLURM_RESERVATION_INVALID : null;
    }
    if (!ReservationNodes.isGiven(wanted.nodeCount())) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    SlurmError refusal = usualPartition(change, made);
    if (refusal != null) {
      return refusal;
    }
    if (!areFeatures(change, wanted.features())) {
      return SlurmError.ESLURM_INVALID_FEATURE;
    }
    made.features(ReservationUpdates.orNull(wanted.features()));
    List<NodeName> chosen =
        ReservationNodes.resized(change, made.build(), wanted.nodeCount(), wanted.tresGiven());
    made.nodes(chosen == null ? List.of() : chosen);
    return chosen == null
        ? ReservationNodes.shortage(change, made.build(), wanted.nodeCount())
        : null;
  }

  private static boolean areFeatures(Change change, String text) {
    if (!Constraints.isReadable(text)
        || !change.follows(ReservationRule.RESERVED_FEATURES_ARE_CHECKED)) {
      return Constraints.isReadable(text);
    }
    Release release = EmulatedRelease.of(change.config());
    // From 23.11, an unknown feature only matches no node.
    Set<String> known =
        Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(release) ? null : FeatureCheck.features(change);
    return FeatureCheck.refusal(change, text, known) == null
        && !Constraints.of(text).wantsOneOfAll();
  }

  /** If it names no partition, gives it the first of AllowedPartitions, or the default one. */
  static SlurmError usualPartition(Change change, Reservation.Builder made) {
    Reservation draft = made.build();
    PartitionName named =
        draft.partition() == null
            ? ReservationAccess.firstPartition(change.state(), draft.allowedPartitions())
            : draft.partition();
    PartitionName partition = named == null ? PartitionChoice.defaultPartition(change) : named;
    made.partition(partition);
    return partition == null ? SlurmError.ESLURM_DEFAULT_PARTITION_NOT_SET : null;
  }
}
