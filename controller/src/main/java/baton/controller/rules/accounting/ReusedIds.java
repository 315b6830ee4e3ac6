package baton.controller.rules.accounting;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.Job;

/** A job keeps its association's id, which may come to mean somebody else. */
public final class ReusedIds {
  private ReusedIds() {}

  /**
   * True after its user was renamed to another login, or a database that was set up anew has given
   * the id to somebody else. A user without a login proves nothing.
   *
   * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
   */
  public static boolean countsForAnother(Accounting accounting, Job job) {
    Association counted = accounting.associations().get(job.associationId()).orElse(null);
    if (counted == null) {
      return false;
    }
    String account = job.request().account();
    return counted.user() == null
        || (counted.userId().value() != AccountingRecords.NOBODY
            && !counted.userId().equals(job.request().userId()))
        || (account != null && !account.isEmpty() && !account.equalsIgnoreCase(counted.account()));
  }
}
