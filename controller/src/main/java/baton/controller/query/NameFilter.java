package baton.controller.query;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The users, accounts or QOS that a client asks for. A script may name thousands. */
final class NameFilter {
  private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * @param asked null or empty for all
   */
  NameFilter(List<String> asked) {
    if (asked != null) {
      asked.stream().filter(name -> name != null).forEach(names::add);
    }
  }

  /** Letter case does not matter. */
  boolean has(String name) {
    return names.isEmpty() || names.contains(name);
  }
}
