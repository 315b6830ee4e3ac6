package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.resource.Counts;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;

/**
 * Whether what a job asks for of generic resources fits together; and the counts of tasks, nodes
 * and CPUs that follow from it.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class GresCheck {
  private final ClusterConfig config;
  private JobRequest request;

  /**
   * What came of it.
   *
   * @param request with the counts that follow
   * @param refusal null if it is accepted
   */
  public record Checked(JobRequest request, SlurmError refusal) {}

  private GresCheck(ClusterConfig config, JobRequest request) {
    this.config = config;
    this.request = request;
  }

  /**
   * Checks a job's request, and completes its counts.
   *
   * @param whole whether its nodes may have more devices than its tasks use
   */
  public static Checked of(ClusterConfig config, JobRequest asked, Format format, boolean whole) {
    if (GresRequest.asksForNothing(asked)) {
      return new Checked(asked, null);
    }
    GresCheck check =
        new GresCheck(config, withTasks(new GresForm(EmulatedRelease.of(config)).of(asked)));
    GresRequest named = GresRequest.read(check.request).orElse(null);
    if (named == null) {
      return new Checked(asked, SlurmError.ESLURM_INVALID_TRES);
    }
    boolean perGpu = asked.tasksPerGpu() != NoVal.NO_VAL16 && asked.tasksPerGpu() != 0;
    if (named.isNone() && !perGpu) {
      return new Checked(asked, null);
    }
    GresRequest gres = named.by(format);
    SlurmError refusal = check.kinds(gres);
    if (refusal == null && perGpu) {
      refusal = check.tasksOfGpus(gres);
    }
    if (refusal == null) {
      refusal = check.together(gres) ? null : SlurmError.ESLURM_INVALID_GRES;
    }
    if (refusal == null && mixesTypes(gres)) {
      refusal = SlurmError.ESLURM_INVALID_GRES_TYPE;
    }
    if (refusal == null && !check.nodesServeTasks(gres, whole)) {
      refusal = SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    }
    return new Checked(refusal == null ? check.request : asked, refusal);
  }

  /** Where the number of nodes is fixed, tasks follow from it. */
  private static JobRequest withTasks(JobRequest asked) {
    boolean perGpu = asked.tasksPerGpu() != NoVal.NO_VAL16;
    boolean open =
        (asked.tresPerTask() != null || perGpu)
            && asked.taskCount() == NoVal.NO_VAL
            && asked.minNodes() == asked.maxNodes();
    if (!open) {
      return asked;
    }
    long each = 0;
    if (perGpu) {
      each = asked.tasksPerGpu();
    } else if (asked.tasksPerNode() > 0) {
      each = asked.tasksPerNode();
    } else if (asked.cpusPerTask() == NoVal.NO_VAL16) {
      each = 1;
    }
    return each == 0
        ? asked
        : asked.toBuilder().taskCount(Counts.kept(asked.minNodes() * each)).build();
  }

  private SlurmError kinds(GresRequest gres) {
    List<String> known = ConfiguredGres.names(config);
    boolean gpus = false;
    boolean shares = false;
    for (GresNeed need : gres.needs()) {
      String name = need.kind().name();
      if (!known.contains(name)) {
        return SlurmError.ESLURM_INVALID_GRES;
      }
      String type = need.kind().type();
      if (type != null
          && type.contains(":")
          && !Behaviour.GRES_TYPES_MAY_HAVE_COLONS.in(EmulatedRelease.of(config))) {
        return SlurmError.ESLURM_INVALID_TRES;
      }
      gpus |= GresKind.isGpu(name);
      shares |= GresKind.isShare(name);
    }
    boolean forGpus = gres.needs().stream().anyMatch(GresRequest::isForGpus);
    boolean lacks =
        !forGpus
            && (request.memoryPerTres() != null
                || (request.cpusPerTres() != null
                    && Behaviour.CPUS_NEED_GPUS.in(EmulatedRelease.of(config))));
    boolean frequency = request.tresFrequency() != null && request.tresFrequency().contains("gpu");
    return lacks || (gpus && shares) || (shares && frequency)
        ? SlurmError.ESLURM_INVALID_GRES
        : null;
  }

  /** True if a resource is asked for both with a type and without one. */
  private static boolean mixesTypes(GresRequest gres) {
    return gres.needs().stream()
        .map(GresNeed::kind)
        .filter(kind -> kind.type() == null)
        .anyMatch(any ->
            gres.needs().stream()
                .map(GresNeed::kind)
                .anyMatch(kind -> kind.name().equals(any.name()) && kind.type() != null));
  }

  /** As many tasks as there are GPUs for them. */
  private SlurmError tasksOfGpus(GresRequest gres) {
    long gpus = 0;
    for (GresNeed need : gres.needs()) {
      gpus += GresRequest.isForGpus(need) ? need.total(request) : 0;
    }
    if (gpus == 0) {
      return SlurmError.ESLURM_INVALID_GRES;
    }
    request = request.toBuilder().taskCount(Counts.kept(gpus * request.tasksPerGpu())).build();
    return null;
  }

  /** True if the counts are multiples of each other, as they must be. */
  private boolean together(GresRequest gres) {
    for (GresNeed all : gres.needs()) {
      GresNeed need = asked(all);
      boolean fits =
          isOrdered(need)
              && nodesFit(need)
              && socketsFit(need)
              && tasksFit(need)
              && cpusFit(need)
              && reachesNodes(all);
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  /** True if so many nodes, each with what it is to have, have what all tasks need. */
  private boolean nodesServeTasks(GresRequest gres, boolean whole) {
    return gres.needs().stream()
        .filter(need -> need.perTask() > 0 && need.perNode() > 0)
        .allMatch(need ->
            (whole || need.perNode() * request.minNodes() <= need.perJob())
                && (request.maxNodes() == 0
                    || need.perNode() * request.maxNodes() >= need.perJob()));
  }

  /** Without the number for the job that follows from that of its tasks. */
  private GresNeed asked(GresNeed need) {
    boolean follows =
        need.perTask() > 0
            && GresItem.parse(request.tresPerJob()).orElse(List.of()).stream()
                .noneMatch(item -> need.kind().equals(new GresKind(item.name(), item.type())));
    return follows ? need.perJob(0) : need;
  }

  private static boolean isOrdered(GresNeed need) {
    boolean ofJob =
        need.perJob() == 0
            || (need.perNode() <= need.perJob()
                && need.perTask() <= need.perJob()
                && need.perSocket() <= need.perJob());
    boolean ofNode =
        need.perNode() == 0
            || (need.perTask() <= need.perNode() && need.perSocket() <= need.perNode());
    return ofJob && ofNode;
  }

  private boolean nodesFit(GresNeed need) {
    if (need.perJob() == 0 || need.perNode() == 0) {
      return true;
    }
    long nodes = need.perJob() / need.perNode();
    boolean tooMany = request.maxNodes() != 0 && nodes > request.maxNodes();
    if (need.perJob() % need.perNode() != 0 || nodes < request.minNodes() || tooMany) {
      return false;
    }
    long kept = Counts.kept(nodes);
    request = request.toBuilder().minNodes(kept).maxNodes(kept).build();
    return true;
  }

  private boolean socketsFit(GresNeed need) {
    if (need.perSocket() == 0) {
      return true;
    }
    boolean given = request.socketsPerNode() != NoVal.NO_VAL16;
    if (need.perNode() == 0 || !given) {
      return given;
    }
    return need.perNode() % need.perSocket() == 0
        && need.perNode() / need.perSocket() == request.socketsPerNode();
  }

  private boolean tasksFit(GresNeed need) {
    long tasks = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    if (need.tasksEach() > 0 && tasks % need.tasksEach() != 0) {
      return false;
    }
    if (need.perTask() == 0) {
      return true;
    }
    if (need.perJob() % need.perTask() != 0 || (need.perJob() == 0 && tasks == 0)) {
      return false;
    }
    if (tasks == 0) {
      request = request.toBuilder().taskCount(Counts.kept(need.perJob() / need.perTask())).build();
    }
    if (need.perNode() == 0) {
      return true;
    }
    long ofNode = need.perNode() / need.perTask();
    if (need.perNode() % need.perTask() != 0
        || (request.tasksPerNode() > 0 && request.tasksPerNode() != ofNode)) {
      return false;
    }
    request = request.toBuilder().tasksPerNode((int) ofNode).build();
    return true;
  }

  private boolean cpusFit(GresNeed need) {
    if (need.cpusEach() == 0 || need.perTask() == 0) {
      return true;
    }
    long cpus = need.cpusEach() * need.perTask();
    if (request.cpusPerTask() == NoVal.NO_VAL16 || request.cpusPerTask() == 0) {
      request = request.toBuilder().cpusPerTask((int) Math.min(cpus, 0xffff)).build();
    }
    return request.cpusPerTask() == cpus;
  }

  private boolean reachesNodes(GresNeed need) {
    if (need.perJob() == 0) {
      return true;
    }
    if (request.maxNodes() > need.perJob()) {
      request = request.toBuilder().maxNodes(need.perJob()).build();
    }
    return need.perJob() >= request.minNodes();
  }
}
