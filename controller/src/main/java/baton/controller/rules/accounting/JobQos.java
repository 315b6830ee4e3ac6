package baton.controller.rules.accounting;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The QOS that a job has, which need not be one that it asked for. From 24.11 on it may ask for
 * several: it waits with the one of the highest priority, and starts with the first that lets it.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/slurmctld/job_mgr.c, job_scheduler.c.
 */
public final class JobQos {
  private static final String BETWEEN = ",";

  private JobQos() {}

  /** Its name; null if it has none, whatever it asked for. */
  public static String name(ClusterState state, Job job) {
    return state.accounting().qos().get(job.qosId()).map(Qos::name).orElse(null);
  }

  /** True if several may be meant; null for none. */
  public static boolean isList(String asked) {
    return asked != null && asked.contains(BETWEEN);
  }

  /**
   * Those that a list names, the highest priority first.
   *
   * @return none if there is one that is not known
   */
  public static List<Qos> listed(Accounting accounting, String asked) {
    List<Optional<Qos>> named =
        Arrays.stream(asked.split(BETWEEN, -1))
            .filter(name -> !name.isEmpty())
            .map(accounting::qos)
            .toList();
    return named.stream().anyMatch(Optional::isEmpty)
        ? List.of()
        : named.stream()
            .flatMap(Optional::stream)
            .distinct()
            .sorted(Comparator.comparingLong(JobQos::priority).reversed())
            .toList();
  }

  private static long priority(Qos qos) {
    return Accounting.priority(qos.priority());
  }

  /**
   * A waiting job as it would start with each of its QOS, in the order in which they are tried: the
   * job itself where it has one.
   */
  public static List<Job> each(ClusterState state, Job job) {
    List<QosId> choices = choices(state, job.request());
    return choices.isEmpty()
        ? List.of(job)
        : choices.stream().map(qos -> job.toBuilder().qosId(qos).build()).toList();
  }

  /**
   * The QOS that a job may choose from, the highest priority first; none unless it names several.
   */
  public static List<QosId> choices(ClusterState state, JobRequest request) {
    boolean chooses =
        isList(request.qos())
            && state.facts().format().atLeast(Format.V5)
            && Behaviour.JOBS_MAY_CHOOSE_QOS.in(EmulatedRelease.of(state.config()));
    return chooses
        ? listed(state.accounting(), request.qos()).stream().map(Qos::id).toList()
        : List.of();
  }

  /** With which of its QOS a job starts that is as {@link #each} has made it; none for the one. */
  public static QosId chosen(Job job) {
    return isList(job.request().qos()) ? job.qosId() : QosId.NONE;
  }
}
