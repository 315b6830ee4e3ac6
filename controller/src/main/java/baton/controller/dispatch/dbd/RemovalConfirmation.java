package baton.controller.dispatch.dbd;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.WckeyId;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Confirms that records are gone from slurmdbd before the state forgets them, and their usage with
 * them. If its database aborts a query, slurmdbd answers with success and an empty list. So some of
 * the missing records are asked for again, together with one that must be there.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/database/mysql_common.c.
 */
final class RemovalConfirmation {
  /** An aborted query loses all its records, so a few of them tell. */
  private static final int MOST_ASKED = 100;

  private static final String ROOT = "root";

  private RemovalConfirmation() {}

  /**
   * @param kept what was read, and is to replace what is known
   * @throws IncompleteList if the read cannot be trusted
   */
  static void confirm(DbdQueries queries, Accounting known, Accounting kept) throws IOException {
    confirm(
        "associations",
        missing(
            known.associations().keys(), kept.associations()::contains, RemovalConfirmation::text),
        (kept.associations().isEmpty() ? known : kept)
            .associations().values().stream()
                .limit(1) // slurmdbd makes the root with the cluster, so it comes first
                .filter(one -> ROOT.equals(one.account()))
                .map(Association::id)
                .map(RemovalConfirmation::text)
                .collect(Collectors.toSet()),
        queries::associationIds);
    confirm(
        "users",
        missing(known.users().keys(), kept.users()::contains, name -> name),
        (kept.users().isEmpty() ? known : kept).users().contains(ROOT) ? Set.of(ROOT) : Set.of(),
        queries::userNames);
    confirm(
        "wckeys",
        missing(known.wckeys().keys(), kept.wckeys()::contains, RemovalConfirmation::text),
        Set.of(),
        queries::wckeyIds);
  }

  /**
   * True if slurmdbd has only the associations that a new cluster gets, and the state has others.
   * Most likely it was started on the wrong database, or before a dump was loaded.
   */
  static boolean isDatabaseEmpty(DbdQueries queries, Accounting known) throws IOException {
    Set<String> some =
        known.associations().values().stream()
            .filter(one -> !isBuiltIn(one.account(), one.user()))
            .limit(MOST_ASKED)
            .map(one -> text(one.id()))
            .collect(Collectors.toSet());
    return !some.isEmpty()
        && queries.associationIds(some).isEmpty()
        && queries.all().associations().stream()
            .allMatch(one -> isBuiltIn(one.account(), one.user()));
  }

  private static boolean isBuiltIn(String account, String user) {
    return ROOT.equals(account) && (user == null || user.isEmpty() || user.equals(ROOT));
  }

  /** Which of some records slurmdbd has. */
  @FunctionalInterface
  private interface Query {
    Set<String> existing(Set<String> asked) throws IOException;
  }

  private static void confirm(String what, Set<String> missing, Set<String> certain, Query query)
      throws IOException {
    if (missing.isEmpty()) {
      return;
    }
    Set<String> asked = new HashSet<>(missing);
    asked.addAll(certain);
    Set<String> found = query.existing(asked);
    if (!found.containsAll(certain) || missing.stream().anyMatch(found::contains)) {
      throw new IncompleteList(what);
    }
  }

  private static <K> Set<String> missing(
      Collection<K> known, Predicate<K> isKept, Function<K, String> text) {
    return known.stream()
        .filter(isKept.negate())
        .limit(MOST_ASKED)
        .map(text)
        .collect(Collectors.toSet());
  }

  private static String text(AssociationId id) {
    return Long.toString(id.value());
  }

  private static String text(WckeyId id) {
    return Long.toString(id.value());
  }

  /** slurmdbd's answers contradict each other. The connection is sound. */
  static final class IncompleteList extends IOException {
    IncompleteList(String what) {
      super("its list of " + what + " is incomplete");
    }
  }
}
