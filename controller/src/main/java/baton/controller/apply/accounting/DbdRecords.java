package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.TellDbdAnew;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.Ownership;
import baton.controller.model.Reservation;
import baton.controller.rules.AccountingSettings;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Tells slurmdbd what a command did, once it is carried out: so no rule can forget it. How steps
 * end is told by {@link StepEnds}, since their usage goes with them.
 */
public final class DbdRecords {
  private static final String OF_JOB = "queueing accounting records of job";
  private static final String OF_STEP = "queueing accounting records of step";
  private static final String OF_NODE = "queueing accounting records of node";
  private static final String OF_RESERVATION = "queueing accounting records of reservation";

  private DbdRecords() {}

  public static void update(Change change) {
    if (!change.follows(AccountingRule.SLURMDBD_IS_TOLD)
        || !AccountingSettings.isOn(change.config())) {
      return;
    }
    RunRecords records = new RunRecords(change);
    ReservationRecords reservations = new ReservationRecords(change);
    NodeRecords nodes = new NodeRecords(change);
    change.each(OF_NODE, new TreeSet<>(change.changedNodes()), name -> name, nodes::changed);
    change.each(
        OF_RESERVATION,
        new TreeSet<>(change.changedReservations()),
        name -> name,
        nodes::reservationChanged);
    if (!endsImport(change)) {
      change.each(
          OF_RESERVATION,
          new TreeSet<>(change.changedReservations()),
          name -> name,
          reservations::changed);
    }
    if (AccountingSettings.recordsJobs(change.config()) && !restores(change)) {
      change.each(OF_JOB, change.transitions(), one -> one.to().id(), records::became);
      change.each(OF_JOB, new TreeSet<>(change.changedJobs()), id -> id, records::changed);
    }
    if (AccountingSettings.recordsSteps(change.config())) {
      change.each(
          OF_STEP,
          new TreeSet<>(change.changedSteps()),
          key -> key,
          key -> StepStarts.changed(change, key));
    }
  }

  /**
   * slurmctld has told of the reservations that an import brings. A second message would overwrite
   * a record from its start, with nodes that have replaced others since.
   */
  private static boolean endsImport(Change change) {
    Ownership before = change.before().facts().ownership();
    return (before == Ownership.IMPORTING || before == Ownership.STANDBY)
        && change.follows(AccountingRule.IMPORTS_KEEP_RESERVATION_RECORDS);
  }

  /** What a restore changes of jobs and steps is older news than their records. */
  static boolean restores(Change change) {
    return !Objects.equals(change.before().facts().restoredAt(), change.facts().restoredAt());
  }

  /** All that is so now is told, as far as slurmdbd may not know it. */
  public static Reply tellAnew(Change change, TellDbdAnew command) {
    RunRecords records = new RunRecords(change);
    change.each(OF_NODE, change.nodes().values(), Node::name, new NodeRecords(change)::tellAnew);
    if (command.reservations()) {
      ReservationRecords reservations = new ReservationRecords(change);
      // only a first registration asks for jobs
      boolean splits =
          !command.jobs() && change.follows(AccountingRule.NODE_CHANGES_SPLIT_RESERVATION_RECORDS);
      change.each(
          OF_RESERVATION,
          change.reservations().values(),
          Reservation::name,
          splits ? reservations::nodeListChanged : reservations::tellAnew);
    }
    if (command.jobs() && AccountingSettings.recordsJobs(change.config())) {
      AccountingLists.findForUnaccounted(change);
      change.each(OF_JOB, change.jobs().values(), Job::id, records::tellAnew);
    }
    return change.accepted();
  }

  /**
   * Tells of the imported jobs that slurmctld had no record for. Before 24.11 it asks for records
   * every five seconds, also for jobs that have started or ended meanwhile. A slurmctld that died
   * has lost its queue, so slurmdbd may lack its reservations too.
   */
  public static void imported(Change change) {
    if (endsImport(change)
        && change.facts().unsavedAt() != null
        && AccountingSettings.isOn(change.config())) {
      ReservationRecords reservations = new ReservationRecords(change);
      change.each(
          OF_RESERVATION,
          change.reservations().values(),
          Reservation::name,
          reservations::tellAnew);
    }
    if (!change.follows(AccountingRule.IMPORTED_JOBS_GET_RECORDS)
        || !AccountingSettings.recordsJobs(change.config())) {
      return;
    }
    RunRecords records = new RunRecords(change);
    change.each(OF_JOB, List.copyOf(change.jobs().values()), Job::id, records::imported);
  }
}
