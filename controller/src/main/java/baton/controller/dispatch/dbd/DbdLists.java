package baton.controller.dispatch.dbd;

import baton.controller.command.AccountingChanged;
import baton.controller.dispatch.dbd.DbdQueries.Listed;
import baton.controller.fault.Quarantine;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Qos;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TresKind;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.controller.rules.accounting.AccountingDifference;
import baton.controller.rules.accounting.AccountingRecords;
import baton.controller.rules.accounting.ClusterRecords;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.QosRecord;
import baton.protocol.message.UserDetail;
import baton.protocol.message.WckeyRecord;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what slurmdbd keeps for this cluster, and tells how that differs from what the state has:
 * all of it with each connection, so that nothing depends on hearing of each change (ADR 0054), and
 * then what slurmdbd says to have changed.
 */
final class DbdLists {
  private static final Logger LOG = LoggerFactory.getLogger(DbdLists.class);

  private final DbdQueries queries;
  private final UserIds ids;
  private final Quarantine quarantine;
  private boolean hasReadQos;

  DbdLists(DbdQueries queries, UserIds ids, Quarantine quarantine) {
    this.queries = queries;
    this.ids = ids;
    this.quarantine = quarantine;
  }

  /**
   * Commands that bring the state to what slurmdbd keeps; none if it is there.
   *
   * @param all what a full read has found; it replaces the records of the state
   * @param changed what is read now. That is newer than a full read, and so replaces its records.
   */
  List<AccountingChanged> changes(
      ClusterState state, Instant now, Optional<Listed> all, ChangedRecords changed)
      throws IOException {
    Accounting known = state.accounting();
    List<AccountingChanged> changes =
        new ArrayList<>(AccountingDifference.between(known, kept(state, all, changed), now));
    answerConfigure(changes, state.facts().configureAwaitingQos(), now);
    List<RemoteLicense> licenses = queries.licenses();
    List<RemoteLicense> before =
        state.facts().remoteLicenses().stream()
            .map(one -> one.toBuilder().deficit(0).build())
            .toList();
    if (licenses.isEmpty() && !before.isEmpty()) {
      licenses = queries.licenses(); // an aborted query looks the same, see RemovalConfirmation
    }
    if (!before.equals(licenses)) {
      changes.add(
          AccountingChanged.builder().time(now).licensesTold(true).licenses(licenses).build());
    }
    return changes;
  }

  /** The answer goes with the QOS, so that no job is judged between the two. */
  private void answerConfigure(List<AccountingChanged> changes, long configure, Instant now) {
    if (configure != 0 && hasReadQos) {
      AccountingChanged.Builder withQos =
          changes.isEmpty()
              ? AccountingChanged.builder().time(now)
              : changes.removeFirst().toBuilder();
      changes.addFirst(withQos.afterConfigure(configure).build());
    }
  }

  private Accounting kept(ClusterState state, Optional<Listed> all, ChangedRecords changed)
      throws IOException {
    Accounting known = state.accounting();
    Accounting before = known;
    if (all.isPresent()) {
      ids.lookUp(known, all.get().userNames());
      before = with(Accounting.NONE, all.get(), known);
    } else if (ids.hasCorrections()) {
      ids.lookUp(known, List.of());
      before = withIds(known);
    }
    // a full read may have found subaccounts that were not known when the change was told
    ChangedRecords asked = changed.withSubaccounts(before);
    Listed named = queries.named(asked);
    ids.lookUp(before, named.userNames());
    List<TresKind> tres = ClusterRecords.counted(state, queries.tres());
    Accounting kept = withQos(unchanged(before, asked).withTres(tres), known);
    kept = with(kept, named, known);
    kept = withoutOrphans(kept, named, before);
    RemovalConfirmation.confirm(queries, known, kept);
    warnOfUnknownQos(all.orElse(named).associations(), kept);
    return kept;
  }

  /**
   * An association whose new parent is left to a full read waits for that too. Its jobs would
   * escape the limits of the accounts above it.
   */
  private static Accounting withoutOrphans(Accounting read, Listed named, Accounting known) {
    Accounting kept = read;
    boolean found = true;
    while (found) {
      found = false;
      for (AssociationRecord record : named.associations()) {
        AssociationId id = AssociationId.of(record.id());
        Association one = kept.associations().get(id).orElse(null);
        Optional<Association> old = known.associations().get(id);
        if (one != null
            && !one.parentId().equals(old.map(Association::parentId).orElse(AssociationId.NONE))
            && !kept.associations().contains(one.parentId())) {
          kept = old.isPresent() ? kept.with(old.get()) : kept.without(id);
          found = true;
        }
      }
    }
    return kept;
  }

  private Accounting withQos(Accounting before, Accounting known) throws IOException {
    Accounting kept = before;
    List<QosRecord> read = queries.qos();
    if (read.isEmpty()) {
      read = queries.qos(); // an aborted query, see RemovalConfirmation
    }
    hasReadQos = !read.isEmpty();
    if (!hasReadQos) {
      // aborted again: nobody deletes the last QOS
      for (Qos one : known.qos().values()) {
        kept = kept.with(one);
      }
    }
    for (QosRecord one : read) {
      kept =
          with(
              kept,
              "QOS " + one.name(),
              all -> all.with(withKnownLag(known, AccountingRecords.of(one))),
              all -> known.qos().get(QosId.of(one.id())).map(all::with).orElse(all));
    }
    return kept;
  }

  /** slurmdbd does not keep which limits lag, so that is no difference. */
  private static Qos withKnownLag(Accounting known, Qos read) {
    int lagging = known.qos().get(read.id()).map(Qos::laggingLimits).orElse(0);
    return read.toBuilder().laggingLimits(lagging).build();
  }

  private Accounting with(Accounting before, Listed read, Accounting known) {
    Accounting kept = before;
    for (UserDetail one : read.users()) {
      kept =
          with(
              kept,
              "user " + one.name(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.name()))),
              all -> known.users().get(one.name()).map(all::with).orElse(all));
    }
    for (AssociationRecord one : read.associations()) {
      kept =
          with(
              kept,
              "association " + one.id(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.user()))),
              all ->
                  known.associations().get(AssociationId.of(one.id())).map(all::with).orElse(all));
    }
    for (WckeyRecord one : read.wckeys()) {
      kept =
          with(
              kept,
              "wckey " + one.id(),
              all -> all.with(AccountingRecords.of(one, ids.of(one.user()))),
              all -> known.wckeys().get(WckeyId.of(one.id())).map(all::with).orElse(all));
    }
    return kept;
  }

  /**
   * When a QOS is deleted, slurmdbd 22.05 joins the numbers beside it in each list: 1,2,3 to 13.
   */
  private static void warnOfUnknownQos(List<AssociationRecord> read, Accounting kept) {
    List<Association> damaged =
        read.stream()
            .flatMap(one -> kept.associations().get(AssociationId.of(one.id())).stream())
            .filter(one -> !one.qos().stream().allMatch(kept.qos()::contains))
            .toList();
    if (!damaged.isEmpty()) {
      LOG.warn(
          "{} associations in slurmdbd name a QOS that does not exist, for example of account {}."
              + " Their jobs may be refused. Set their lists again: sacctmgr modify ... set QOS=...",
          damaged.size(),
          damaged.get(0).account());
    }
  }

  /** What the state has, without what is read now. */
  private static Accounting unchanged(Accounting known, ChangedRecords changed) {
    Accounting kept = known;
    for (QosId id : known.qos().keys()) {
      kept = kept.without(id);
    }
    for (String name : changed.users()) {
      kept = kept.withoutUser(name);
    }
    if (!changed.accounts().isEmpty()) {
      for (Association one : known.associations().values()) {
        kept = changed.accounts().contains(one.account()) ? kept.without(one.id()) : kept;
      }
    }
    for (String id : changed.associations()) {
      kept = kept.without(AssociationId.of(Long.parseLong(id)));
    }
    for (String id : changed.wckeys()) {
      kept = kept.without(WckeyId.of(Long.parseLong(id)));
    }
    return kept;
  }

  /** The same with the ids that were corrected. */
  private Accounting withIds(Accounting known) {
    Accounting kept = known;
    for (AccountingUser one : known.users().values()) {
      Uid id = Uid.of(ids.of(one.name()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    for (Association one : known.associations().values()) {
      Uid id = Uid.of(ids.of(one.user()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    for (Wckey one : known.wckeys().values()) {
      Uid id = Uid.of(ids.of(one.user()));
      kept = id.equals(one.userId()) ? kept : kept.with(one.toBuilder().userId(id).build());
    }
    return kept;
  }

  /** One record more; if it cannot be understood, what the state has of it. */
  private Accounting with(
      Accounting all,
      String what,
      UnaryOperator<Accounting> told,
      UnaryOperator<Accounting> known) {
    try {
      return told.apply(all);
    } catch (RuntimeException unclear) {
      quarantine.failed("reading slurmdbd's", what, null, unclear);
      return known.apply(all);
    }
  }
}
