package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Reservation;
import baton.controller.rules.reservation.AllowedNames;
import baton.protocol.error.SlurmError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * QOS and AllowedPartitions of a reservation as they are set: names that exist, each once, sorted.
 *
 * <p>Source of the behaviour: 25.11-26.05 src/slurmctld/reservation.c.
 */
final class AllowedJobs {
  private static final String MORE = "+";

  private AllowedJobs() {}

  /** True if the reservation needs no users, groups or accounts. */
  static boolean areNamed(Change change, String qos, String partitions) {
    return change.follows(ReservationRule.RESERVATIONS_ARE_FOR_QOS_AND_PARTITIONS)
        && (qos != null || partitions != null);
  }

  /** Gives a new reservation both lists; says why not, or null. */
  static SlurmError set(Change change, ReservationChanges wanted, Reservation.Builder made) {
    return take(change, wanted, made, (before, text, known) -> first(text, known));
  }

  /** Changes both lists; says why not, or null. */
  static SlurmError change(Change change, ReservationChanges wanted, Reservation.Builder next) {
    return take(change, wanted, next, AllowedJobs::changed);
  }

  /** How a list comes about; null if it cannot. */
  private interface Reading {
    String of(String before, String text, Function<String, Optional<String>> known);
  }

  private static SlurmError take(
      Change change, ReservationChanges wanted, Reservation.Builder next, Reading reading) {
    boolean checked = change.follows(ReservationRule.RESERVATIONS_ARE_FOR_QOS_AND_PARTITIONS);
    Reservation before = next.build();
    if (wanted.qos() != null) {
      String qos =
          checked
              ? reading.of(before.qos(), wanted.qos(), name -> qos(change, name))
              : ReservationUpdates.orNull(wanted.qos());
      if (checked && qos == null) {
        return SlurmError.ESLURM_INVALID_QOS;
      }
      next.qos(qos);
    }
    String asked = wanted.allowedPartitions();
    if (asked != null) {
      String partitions =
          checked
              ? reading.of(before.allowedPartitions(), asked, name -> partition(change, name))
              : ReservationUpdates.orNull(asked);
      if (checked && partitions == null) {
        return SlurmError.ESLURM_INVALID_PARTITION_NAME;
      }
      next.allowedPartitions(partitions);
    }
    return null;
  }

  private static Optional<String> qos(Change change, String name) {
    return change.accounting().qos(name).map(Qos::name);
  }

  private static Optional<String> partition(Change change, String name) {
    return Optional.of(name)
        .filter(one -> !one.isEmpty() && change.partition(PartitionName.of(one)) != null);
  }

  /** Each name is an exception, or none is. */
  private static String first(String text, Function<String, Optional<String>> known) {
    List<String> items = AllowedNames.items(text);
    boolean except = !items.isEmpty() && items.get(0).startsWith(AllowedNames.EXCEPT);
    Set<String> names = new TreeSet<>();
    for (String item : items) {
      Optional<String> name = known.apply(except ? item.substring(1) : item);
      if (name.isEmpty() || item.startsWith(AllowedNames.EXCEPT) != except) {
        return null;
      }
      names.add(name.get());
    }
    return text(names, except);
  }

  /**
   * The first name without a sign begins a new list. One that has a sign passes it on to those
   * after it, and no change makes exceptions of a list that has none.
   */
  private static String changed(
      String before, String text, Function<String, Optional<String>> known) {
    AllowedNames old = AllowedNames.of(before == null ? "" : before);
    Set<String> names = new TreeSet<>(old.only(one -> known.apply(one).isPresent()).names());
    boolean except = old.except();
    boolean anew = false;
    boolean less = false;
    for (String item : AllowedNames.items(text)) {
      boolean signed = item.startsWith(AllowedNames.EXCEPT) || item.startsWith(MORE);
      if (signed) {
        less = item.startsWith(AllowedNames.EXCEPT);
      } else if (!anew) {
        names.clear();
        except = false;
        anew = true;
      }
      Optional<String> name = known.apply(signed ? item.substring(1) : item);
      if (name.isEmpty()) {
        return null;
      }
      if (less == except) {
        names.add(name.get());
      } else {
        names.remove(name.get());
      }
    }
    return text(names, except);
  }

  private static String text(Set<String> names, boolean except) {
    return names.isEmpty() ? null : new AllowedNames(List.copyOf(names), except).text();
  }
}
