package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import java.util.Objects;

/**
 * The size for which a run is booked at its end. A job with {@code --no-kill} that loses all its
 * nodes in one command shrinks node by node before it ends, but has never run on fewer.
 */
final class LastSize {
  private LastSize() {}

  /** The run with the nodes that it had when this command began. */
  static Job of(Change change, Job run) {
    Job before = change.jobBefore(run.id());
    boolean hasJustShrunk =
        before != null
            && !before.allocation().isEmpty()
            && !Objects.equals(before.resizeTime(), run.resizeTime())
            && change.follows(AccountingRule.JOBS_END_WITH_THE_SIZE_THEY_HAD);
    return hasJustShrunk
        ? run.toBuilder()
            .allocation(before.allocation())
            .billingBits(before.billingBits())
            .resizeTime(before.resizeTime())
            .build()
        : run;
  }
}
