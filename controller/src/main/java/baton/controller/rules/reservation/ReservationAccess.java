package baton.controller.rules.reservation;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which jobs may use which reservations. Where associations are enforced, a reservation for an
 * account is for the accounts below it as well.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, _set_assoc_list() and
 * _valid_job_access_resv().
 */
public final class ReservationAccess {
  private ReservationAccess() {}

  /** Why a job cannot name these reservations; null if it can. */
  public static SlurmError refusal(ClusterState state, JobRequest request) {
    for (String name : Reservations.namesOf(request)) {
      Optional<Reservation> named = Reservations.find(state.reservations(), name);
      if (named.isEmpty()) {
        return SlurmError.ESLURM_RESERVATION_INVALID;
      }
      if (!isOpenTo(state, named.get(), request)) {
        return SlurmError.ESLURM_RESERVATION_ACCESS;
      }
    }
    return null;
  }

  /** False if it names an unknown account, or a user without an association that is required. */
  public static boolean isForKnown(ClusterState state, Reservation reservation) {
    boolean enforced = AccountingSettings.enforcesAssociations(state.config());
    boolean hasDatabase =
        AccountingSettings.isOn(state.config()) && !state.accounting().associations().isEmpty();
    if (!state.facts().format().atLeast(Format.V5) || !(enforced || hasDatabase)) {
      return true;
    }
    List<String> accounts = names(reservation.accounts());
    List<String> users = names(reservation.users());
    Collection<Association> all = state.accounting().associations().values();
    Set<String> named = Set.copyOf(users);
    List<Association> known =
        all.stream()
            .filter(one ->
                named.contains(String.valueOf(one.user()))
                    || named.contains(one.userId().toString()))
            .toList();
    if (!accounts.isEmpty() && Reservations.isForUsersInAccounts(reservation)) {
      boolean isOlder =
          Behaviour.RESERVED_USERS_NEED_THE_ACCOUNTS.in(EmulatedRelease.of(state.config()));
      // Only here do newer releases compare an account's case.
      boolean isSpelledRight =
          isOlder
              || accounts.stream()
                  .allMatch(one -> all.stream().map(Association::account).anyMatch(one::equals));
      return !(enforced || isOlder)
          || (isSpelledRight
              && membersHave(state, reservation, accounts)
              && users.stream()
                  .allMatch(user ->
                      accounts.stream().allMatch(one -> known.stream().anyMatch(is(one, user)))));
    }
    return (!enforced || users.stream().allMatch(user -> known.stream().anyMatch(is(null, user))))
        && accounts.stream().allMatch(one -> all.stream().anyMatch(is(one, null)));
  }

  private static boolean membersHave(
      ClusterState state, Reservation reservation, List<String> accounts) {
    return reservation.groups() == null
        || Reservations.members(reservation, state.config()).stream()
            .map(id -> state.accounting().of(id))
            .allMatch(
                own -> accounts.stream().allMatch(one -> own.stream().anyMatch(is(one, null))));
  }

  /** Whether an association is of an account, and of a user by name or number; null for any. */
  private static Predicate<Association> is(String account, String user) {
    return one ->
        (account == null || account.equalsIgnoreCase(one.account()))
            && (user == null || user.equals(one.user()) || user.equals(one.userId().toString()));
  }

  private static List<String> names(String list) {
    return list == null || list.isEmpty()
        ? List.of()
        : Arrays.stream(list.split(",", -1))
            .map(name -> name.startsWith("-") ? name.substring(1) : name)
            .toList();
  }

  /**
   * True if a user counts as one of its users, who see it in spite of PrivateData and may be
   * allowed to delete it. Where associations are enforced, his accounts count too.
   *
   * @param userName null if he has none
   */
  public static boolean isFor(
      ClusterState state, Reservation reservation, Uid user, String userName) {
    boolean namesSomebody =
        reservation.users() != null
            || reservation.groups() != null
            || reservation.accounts() != null;
    if (!namesSomebody || !AccountingSettings.enforcesAssociations(state.config())) {
      return Reservations.isFor(
          reservation, user.value(), userName, EmulatedRelease.of(state.config()));
    }
    boolean inherits =
        reservation.accounts() != null && !Reservations.isForUsersInAccounts(reservation);
    List<String> accounts = new ArrayList<>();
    for (Association own : state.accounting().of(user)) {
      for (Association one = own;
          one != null;
          one = inherits ? state.accounting().above(one) : null) {
        accounts.add(one.account());
      }
    }
    return !accounts.isEmpty()
        && Reservations.admits(
            asCompared(state, reservation), user, userName, asCompared(state, accounts));
  }

  /** True if the owner of a job may use it. */
  public static boolean isOpenTo(ClusterState state, Reservation reservation, JobRequest request) {
    return isOfRoot(state, request)
        ? !Reservations.has(reservation, ReservationFlag.FLOATING)
        : Reservations.isOpenTo(
            asCompared(state, reservation),
            withListedName(state, reservation, request),
            asCompared(state, accounts(state, reservation, request)));
  }

  /** A job keeps the name that its owner had then; after a rename slurmdbd has the new one. */
  private static JobRequest withListedName(
      ClusterState state, Reservation reservation, JobRequest request) {
    if (reservation.users() == null || !state.facts().format().atLeast(Format.V5)) {
      return request;
    }
    for (Association own : state.accounting().of(request.userId())) {
      if (!own.user().equals(request.userName())
          && names(reservation.users()).contains(own.user())) {
        return request.toBuilder().userName(own.user()).build();
      }
    }
    return request;
  }

  /** Where associations are enforced, names stand for slurmdbd's accounts, in any case. */
  private static boolean ignoresCase(ClusterState state) {
    return state.facts().format().atLeast(Format.V5)
        && AccountingSettings.enforcesAssociations(state.config());
  }

  private static Reservation asCompared(ClusterState state, Reservation reservation) {
    String accounts = lowerCase(reservation.accounts());
    return Objects.equals(accounts, reservation.accounts()) || !ignoresCase(state)
        ? reservation
        : reservation.toBuilder().accounts(accounts).build();
  }

  private static List<String> asCompared(ClusterState state, List<String> accounts) {
    return ignoresCase(state)
        ? accounts.stream().map(ReservationAccess::lowerCase).toList()
        : accounts;
  }

  private static String lowerCase(String names) {
    return names == null ? null : names.toLowerCase(Locale.ROOT);
  }

  /**
   * The same for a job that was accepted for it. One that was taken over while the name service was
   * away has no name for its owner; slurmctld has compared that with the reservation's users.
   */
  static boolean isStillOpenTo(ClusterState state, Reservation reservation, JobRequest request) {
    boolean nameless = request.userName() == null && state.facts().format().atLeast(Format.V5);
    return isOpenTo(state, reservation, request)
        || (nameless && isOpenTo(state, reservation.toBuilder().users(null).build(), request));
  }

  /** Why its QOS or AllowedPartitions keep a job from starting there; null if they do not. */
  static SlurmError bar(
      ClusterState state, Reservation reservation, Job job, PartitionName partition) {
    if ((reservation.qos() == null && reservation.allowedPartitions() == null)
        || !state.facts().format().atLeast(Format.V5)
        || isOfRoot(state, job.request())) {
      return null;
    }
    Qos own = state.accounting().qos().get(job.qosId()).orElse(null);
    if (reservation.qos() != null
        && (own == null || !AllowedNames.of(reservation.qos()).allows(own.name()))) {
      return SlurmError.ESLURM_INVALID_QOS;
    }
    return AllowedNames.of(reservation.allowedPartitions()).allows(partition.value())
        ? null
        : SlurmError.ESLURM_INVALID_PARTITION_NAME;
  }

  /**
   * The same for all reservations, QOS and partitions that a job names: null if it can start with
   * one of each, or names no reservation.
   *
   * @param each the job as it would start with each of its QOS
   */
  public static SlurmError denialEverywhere(ClusterState state, List<Job> each) {
    Job job = each.get(0);
    List<Reservation> named = Reservations.namedBy(state.reservations(), job.request()).toList();
    SlurmError last = null;
    for (Reservation reservation : named) {
      for (Job one : each) {
        for (PartitionName partition : job.request().partitions()) {
          last = bar(state, reservation, one, partition);
          if (last == null) {
            return null;
          }
        }
      }
    }
    return last;
  }

  /**
   * Where nodes are looked for if a reservation names no partition: in the first by name of its
   * AllowedPartitions, as with slurmctld even if that is an exception. Null if there is none.
   */
  public static PartitionName firstPartition(ClusterState state, String allowed) {
    return !state.facts().format().atLeast(Format.V5)
        ? null
        : AllowedNames.of(allowed).names().stream()
            .sorted()
            .map(PartitionName::of)
            .filter(name -> state.partitions().get(name).isPresent())
            .findFirst()
            .orElse(null);
  }

  private static boolean isOfRoot(ClusterState state, JobRequest request) {
    long user = request.userId().value();
    return (user == 0 || user == state.config().slurmUserUid().value())
        && state.facts().format().atLeast(Format.V5)
        && Behaviour.RESERVATIONS_ARE_OPEN_TO_ROOT.in(EmulatedRelease.of(state.config()));
  }

  /** The job's account, and those above it if they count. */
  private static List<String> accounts(
      ClusterState state, Reservation reservation, JobRequest request) {
    List<String> accounts = new ArrayList<>();
    accounts.add(request.account());
    boolean inherits =
        reservation.accounts() != null
            && !Reservations.isForUsersInAccounts(reservation)
            && state.facts().format().atLeast(Format.V5)
            && AccountingSettings.enforcesAssociations(state.config());
    if (inherits) {
      PartitionName partition = request.partitions().isEmpty() ? null : request.partitions().get(0);
      Accounting all = state.accounting();
      String account =
          request.account() == null ? all.defaultAccount(request.userId()) : request.account();
      Association own = all.association(request.userId(), account, partition).orElse(null);
      for (Association one = own; one != null; one = state.accounting().above(one)) {
        accounts.add(one.account());
      }
    }
    return accounts;
  }
}
