package baton.controller.apply.reservation;

import baton.controller.rules.reservation.AllowedNames;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A reservation's users or accounts: names with commas between them; with {@code -} in front of
 * each, all but those are meant.
 */
public final class NameList {
  private static final String EXCEPT = "-";

  private NameList() {}

  /** The names alone, without the signs in front of them; none for null. */
  public static List<String> names(String list) {
    List<String> names = new ArrayList<>();
    if (list != null && !list.isEmpty()) {
      for (String name : list.split(",", -1)) {
        names.add(name.startsWith(EXCEPT) || name.startsWith("+") ? name.substring(1) : name);
      }
    }
    return names;
  }

  /** True if each name, or none, is an exception. */
  static boolean isUniform(String list) {
    List<String> names = Arrays.asList(list.split(",", -1));
    long exceptions = names.stream().filter(name -> name.startsWith(EXCEPT)).count();
    return exceptions == 0 || exceptions == names.size();
  }

  /**
   * What counts of a change: names without a sign do not, in front of one that has. Null if one
   * comes after it.
   */
  public static String meant(String change) {
    List<String> signed =
        AllowedNames.items(change).stream().dropWhile(one -> !hasSign(one)).toList();
    if (signed.isEmpty()) {
      return change;
    }
    return signed.stream().allMatch(NameList::hasSign) ? String.join(",", signed) : null;
  }

  private static boolean hasSign(String item) {
    return item.startsWith(EXCEPT) || item.startsWith("+");
  }

  /** What is taken from nobody is an exception from everybody. */
  static boolean becomesExceptions(String before, String change) {
    return names(before).isEmpty()
        && AllowedNames.items(change).stream().anyMatch(one -> one.startsWith(EXCEPT));
  }

  /** The same where exceptions stay such, and only a change that adds nobody makes them. */
  static boolean staysExceptions(String before, String change) {
    return names(before).isEmpty()
        ? AllowedNames.items(change).stream().allMatch(one -> one.startsWith(EXCEPT))
        : before.startsWith(EXCEPT);
  }

  /**
   * A change that treats exceptions as allowed names: - takes one out, and + adds none. Those that
   * remain stay exceptions, or the change would admit the very names that were kept out.
   */
  static String changedAsIfAllowed(String before, String change) {
    String after = changed(before, change);
    if (before == null || !before.startsWith(EXCEPT) || !hasSign(change)) {
      return after;
    }
    List<String> remaining = names(after);
    remaining.retainAll(new HashSet<>(names(before)));
    return remaining.isEmpty() ? after : EXCEPT + String.join("," + EXCEPT, remaining);
  }

  /**
   * A change of accounts before 24.05: + admits a name and - bars it, as in slurmctld. Other
   * exceptions stay such, although slurmctld makes them the allowed names. A change that names them
   * all has slurmctld's result.
   */
  static String changedForNamedOnly(String before, String change) {
    String asAllowed = changed(before, change);
    if (asAllowed == null || before == null || !before.startsWith(EXCEPT)) {
      return asAllowed;
    }
    return Objects.requireNonNullElse(changed(before, change, true), asAllowed);
  }

  /** False if a change takes out a name that is not there. */
  static boolean hasAllThatGo(String before, String change, boolean except) {
    Set<String> names = new HashSet<>(names(before));
    return AllowedNames.items(change).stream()
        .filter(one -> one.startsWith(except ? "+" : EXCEPT))
        .allMatch(one -> names.remove(one.substring(1)));
  }

  /**
   * Changes a list.
   *
   * @param before null for none
   * @param change a list that replaces it, or names with + or - in front that are added or taken
   *     away
   * @return the list; null for an empty one
   */
  public static String changed(String before, String change) {
    return changed(before, change, becomesExceptions(before, change));
  }

  /**
   * The same.
   *
   * @param except whether the names are exceptions, which - adds to and + takes away from
   */
  public static String changed(String before, String change, boolean except) {
    if (change.isEmpty()) {
      return null;
    }
    List<String> changes = Arrays.asList(change.split(",", -1));
    boolean relative = changes.stream().anyMatch(one -> one.startsWith("+") || one.startsWith("-"));
    if (!relative) {
      return change;
    }
    List<String> names = names(before);
    // the places of each name, so that a long change of a long list searches nothing
    Map<String, Deque<Integer>> places = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      places.computeIfAbsent(names.get(i), any -> new ArrayDeque<>(1)).add(i);
    }
    for (String one : changes) {
      String name = one.substring(one.startsWith("+") || one.startsWith(EXCEPT) ? 1 : 0);
      boolean added = one.startsWith(EXCEPT) == except;
      Deque<Integer> known = places.computeIfAbsent(name, any -> new ArrayDeque<>(1));
      if (added && known.isEmpty()) {
        known.add(names.size());
        names.add(name);
      } else if (!added && !known.isEmpty()) {
        names.set(known.remove(), null);
      }
    }
    names.removeIf(Objects::isNull);
    String prefix = except ? EXCEPT : "";
    return names.isEmpty() ? null : prefix + String.join("," + prefix, names);
  }
}
