package baton.controller.rules.accounting;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Reservation;
import baton.controller.rules.reservation.Reservations;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The associations in a reservation's record. slurmdbd charges the reservation's idle time to them
 * in equal parts.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, _set_assoc_list().
 */
public final class ReservedAssociations {
  private static final String EXCEPT = "-";

  private ReservedAssociations() {}

  /** By number and between commas, those that are kept out with a minus; null for none. */
  public static String text(ClusterState state, Reservation reservation) {
    String ids =
        state.facts().format().atLeast(Format.V5)
            ? asSlurmctld(state, reservation)
            : ids(
                state,
                "",
                one ->
                    isListed(reservation.accounts(), one.account())
                        || isListed(reservation.users(), one.user()));
    return ids.isEmpty() ? null : "," + ids;
  }

  private static String asSlurmctld(ClusterState state, Reservation reservation) {
    Set<String> accounts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    accounts.addAll(names(reservation.accounts()));
    Set<String> users = names(reservation.users());
    Reservations.members(reservation, state.config()).forEach(id -> users.add(id.toString()));
    Predicate<Association> ofUser =
        one ->
            one.user() != null
                && (users.contains(one.user()) || users.contains(one.userId().toString()));
    Predicate<Association> inAccount =
        one -> one.account() != null && accounts.contains(one.account());
    Predicate<Association> isAccount = inAccount.and(one -> one.user() == null);
    boolean usersOut = isExcept(reservation.users());
    boolean accountsOut = isExcept(reservation.accounts());
    if (!users.isEmpty() && !accounts.isEmpty() && !usersOut && !accountsOut) {
      return ids(state, "", ofUser.and(inAccount));
    }
    return ids(
            state,
            "",
            one -> (!usersOut && ofUser.test(one)) || (!accountsOut && isAccount.test(one)))
        + ids(
            state,
            EXCEPT,
            one -> (usersOut && ofUser.test(one)) || (accountsOut && isAccount.test(one)));
  }

  private static String ids(ClusterState state, String sign, Predicate<Association> counts) {
    return state.accounting().associations().values().stream()
        .filter(counts)
        .map(one -> sign + one.id().value() + ",")
        .collect(Collectors.joining());
  }

  private static boolean isExcept(String list) {
    return list != null && list.startsWith(EXCEPT);
  }

  private static Set<String> names(String list) {
    return Arrays.stream((list == null ? "" : list).split(",", -1))
        .map(name -> name.startsWith(EXCEPT) ? name.substring(1) : name)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static boolean isListed(String list, String name) {
    return list != null && Arrays.asList(list.split(",", -1)).contains(name);
  }
}
