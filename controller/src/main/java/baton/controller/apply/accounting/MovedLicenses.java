package baton.controller.apply.accounting;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Reservation;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.setting.Settings;
import java.util.List;
import java.util.Objects;

/**
 * Under RemoteFuzzyMatch, jobs and reservations follow a license from slurm.conf to slurmdbd. Under
 * its old name, they would not count against it.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/read_config.c, reservation.c, licenses.c.
 */
public final class MovedLicenses {
  private MovedLicenses() {}

  /** Call it after a change of slurm.conf or of slurmdbd's licenses: either may come last. */
  public static void follow(Change change) {
    ClusterState now = change.state();
    if (!change.follows(JobRule.MOVED_LICENSES_ARE_RENAMED)
        || !Settings.REMOTE_FUZZY_MATCH.in(now.config())
        || !hasOtherNames(change.before(), now)) {
      return;
    }
    change.each(
        "renaming the licenses of job",
        List.copyOf(now.jobs().values()),
        Job::id,
        job -> rename(change, now, job));
    change.each(
        "renaming the licenses of reservation",
        List.copyOf(now.reservations().values()),
        Reservation::name,
        one -> rename(change, now, one));
    ClusterState renamed = change.state();
    change.put(
        change.facts().toBuilder()
            .remoteLicenses(
                change.facts().remoteLicenses().stream()
                    .map(one -> without(one, held(renamed, one) - held(now, one)))
                    .toList()));
  }

  /** slurmdbd's counts change often, and must not cost a pass over all jobs. */
  private static boolean hasOtherNames(ClusterState before, ClusterState now) {
    return !Settings.REMOTE_FUZZY_MATCH.in(before.config())
        || !ClusterLicenses.all(before)
            .counts()
            .keySet()
            .equals(ClusterLicenses.all(now).counts().keySet());
  }

  private static void rename(Change change, ClusterState state, Job job) {
    String asked = ClusterLicenses.moved(state, job.request().licenses());
    String held = ClusterLicenses.moved(state, job.heldLicenses());
    if (!Objects.equals(asked, job.request().licenses())
        || !Objects.equals(held, job.heldLicenses())) {
      change.put(
          job.toBuilder()
              .request(job.request().toBuilder().licenses(asked).build())
              .heldLicenses(held));
    }
  }

  private static void rename(Change change, ClusterState state, Reservation one) {
    String licenses = ClusterLicenses.moved(state, one.licenses());
    if (!Objects.equals(licenses, one.licenses())) {
      change.put(one.toBuilder().licenses(licenses).build());
      change.put(change.facts().toBuilder().reservationsChanged(change.now()));
    }
  }

  private static long held(ClusterState state, RemoteLicense one) {
    return state.index().licenses().get(one.name()).orElse(0L);
  }

  /** The server saw these in use, and they counted as used outside the cluster. */
  private static RemoteLicense without(RemoteLicense one, long renamed) {
    return one.toBuilder().deficit(Math.max(0, one.deficit() - renamed)).build();
  }
}
