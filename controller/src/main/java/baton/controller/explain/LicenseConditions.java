package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.scheduler.queue.RequestShape;
import java.time.Instant;
import java.util.List;

/** The licenses that a job lacks. */
final class LicenseConditions {
  private LicenseConditions() {}

  static List<Condition> of(Inquiry inquiry, Job job, Partition partition) {
    if (job.request().licenses() == null) {
      return List.of();
    }
    Instant until = inquiry.now.plus(RequestShape.time(job, partition));
    FreeLicenses free = FreeLicenses.of(inquiry.state, inquiry.now);
    if (free.grant(job, until) != null) {
      return List.of();
    }
    Licenses asked = Licenses.parse(job.request().licenses()).orElse(Licenses.NONE);
    List<Condition> each =
        free.lacking(job, until).stream()
            .sorted()
            .map(name -> of(inquiry, name, asked.of(name)))
            .toList();
    if (!asked.anyOne()) {
      return each;
    }
    Outlook best = each.stream().map(Condition::waitingHelps).reduce(Outlook.NEVER, Outlook::or);
    return each.stream().map(one -> one.with(best)).toList();
  }

  private static Condition of(Inquiry inquiry, String name, long needed) {
    long all = ClusterLicenses.all(inquiry.state).of(name);
    long used = inquiry.state.index().licenses().get(name).orElse(0L);
    String text =
        "The job needs %d of license %s. The cluster has %d, and jobs hold %d."
            .formatted(needed, name, all, used);
    if (used + needed <= all) {
      text += " Others are reserved, or in use outside the cluster.";
    }
    Holders holders =
        Holders.of(
            inquiry, job -> FreeLicenses.heldBy(job).of(name), sum -> Words.count(sum, "license"));
    Condition lacks = Inquiry.condition(JobReason.LICENSES, text);
    // the general remedy is a lower count
    return (needed == 1 ? lacks.with(Advice.AWAIT_LICENSE) : lacks)
        .with(needed > all ? Outlook.NEVER : Outlook.YES)
        .with(
            new Condition.Limit(
                "Licenses", "license/" + name, all, used, needed, holders.largest()))
        .with(holders.lines());
  }
}
