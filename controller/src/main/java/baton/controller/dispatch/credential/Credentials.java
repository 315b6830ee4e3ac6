package baton.controller.dispatch.credential;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.job.Sluid;
import baton.controller.model.resource.Resources;
import baton.controller.query.StepAnswers;
import baton.controller.query.WireGres;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.EndedRun;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.step.ReportedCpus;
import baton.protocol.message.Identity;
import baton.protocol.message.JobCredential;
import baton.protocol.message.JobCredentialBody;
import baton.protocol.message.StepId;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Job credentials. All that is in one comes from the state and from who the user is, so that the
 * same effect always makes the same credential: a node must be able to refuse an old one by its
 * time.
 *
 * <p>Source: slurm_cred.c, cred_common.c and job_scheduler.c of 22.05 to 26.05; unsigned, as
 * slurmctld sends it with launches and kills.
 */
public final class Credentials {
  public static final long BATCH_STEP = 0xfffffffbL;
  private static final long EXTERN_STEP = 0xfffffffcL;

  private Credentials() {}

  /** For the batch script on its node. */
  public static JobCredential batch(
      ClusterState state, Job job, Identity identity, Release release) {
    NodeAllocation held = StepAnswers.ofScript(job).get(0);
    BitString cores = cores(job);
    JobCredentialBody body =
        common(state, job, identity, release, job.launchTime())
            .stepId(step(job, BATCH_STEP))
            .stepHostList(held.node().value())
            .stepCores(cores)
            .jobMemoryArraySize(1)
            .jobMemoryMib(Longs.of(NodeResources.heldBy(held).memoryMiB()))
            .jobMemoryRepetitions(Longs.of(1))
            .build();
    return JobCredential.builder().body(body).build();
  }

  /** For the prolog on all nodes. */
  public static JobCredential prolog(
      ClusterState state, Job job, Identity identity, Release release) {
    RunLengths memory = new RunLengths();
    for (NodeAllocation share : allocation(job).nodes()) {
      memory.add(NodeResources.heldBy(share).memoryMiB());
    }
    JobCredentialBody body =
        common(state, job, identity, release, job.launchTime())
            .stepId(step(job, EXTERN_STEP))
            .stepHostList(hosts(job))
            .stepCores(cores(job))
            .jobMemoryArraySize(memory.size())
            .jobMemoryMib(memory.longs(0))
            .jobMemoryRepetitions(memory.repetitions())
            .build();
    return JobCredential.builder().body(body).build();
  }

  /** For the tasks of a step, to be signed. */
  public static JobCredentialBody step(
      ClusterState state, Job job, Step step, Identity identity, Release release) {
    RunLengths jobMemory = new RunLengths();
    Map<NodeName, StepShare> shares = new HashMap<>();
    step.shares().forEach(share -> shares.put(share.node(), share));
    List<BitString> cores = new ArrayList<>();
    for (NodeAllocation share : allocation(job).nodes()) {
      Resources held = NodeResources.heldBy(share);
      StepShare own = shares.get(share.node());
      Resources used = own == null ? Resources.NONE : NodeResources.heldBy(own);
      jobMemory.add(held.memoryMiB());
      cores.add(used.cores().part(0, held.cores().size()));
    }
    RunLengths stepMemory = new RunLengths();
    step.shares().forEach(share -> stepMemory.add(NodeResources.heldBy(share).memoryMiB()));
    return common(state, job, identity, release, step.lastActive())
        .stepId(
            StepId.builder()
                .sluid(job.sluid().value())
                .jobId(job.id())
                .stepId(step.stepId())
                .stepHetComponent(step.hetComponent())
                .build())
        .stepGres(WireGres.ofStep(allocation(job), step))
        .stepHostList(step.nodeList())
        .stepCores(BitString.joined(cores))
        .jobMemoryArraySize(jobMemory.size())
        .jobMemoryMib(jobMemory.longs(0))
        .jobMemoryRepetitions(jobMemory.repetitions())
        .stepMemoryArraySize(stepMemory.size())
        .stepMemoryMib(stepMemory.longs(0))
        .stepMemoryRepetitions(stepMemory.repetitions())
        .build();
  }

  /** For what an epilog may know of its job. */
  public static JobCredential kill(
      ClusterState state, Job job, Identity identity, Release release, Instant made) {
    JobCredentialBody body =
        common(state, job, identity, release, made)
            .stepId(run(job.id(), EndedRun.of(state.facts(), job)))
            .build();
    return JobCredential.builder().body(body).build();
  }

  /** What starts: slurmd 26.05 names the job's cgroup by the SLUID. */
  public static StepId step(Job job, long stepId) {
    return StepId.builder().sluid(job.sluid().value()).jobId(job.id()).stepId(stepId).build();
  }

  /** One run of a job with all its steps; any run if the SLUID is none. */
  public static StepId run(JobId jobId, Sluid sluid) {
    return StepId.builder().sluid(sluid.value()).jobId(jobId).stepId(NoVal.NO_VAL).build();
  }

  /** What is signalled, or is asked about: whichever start of the job it is of. */
  public static StepId step(JobId jobId, long stepId) {
    return StepId.builder().jobId(jobId).stepId(stepId).build();
  }

  /** The job's nodes as Slurm writes them. */
  public static String hosts(Job job) {
    return HostList.of(allocation(job).nodes().stream().map(share -> share.node().value()).toList())
        .ranged();
  }

  public static Allocation allocation(Job job) {
    if (job.allocation().isEmpty()) {
      throw new IllegalStateException("job " + job.id() + " has no allocation");
    }
    return job.allocation().get(0);
  }

  /** The output file's pattern, with the default filled in where that is the controller's part. */
  public static String standardOutput(Job job, Release release) {
    String given = job.request().standardOutput();
    if (given != null || !Behaviour.DEFAULT_OUTPUT_IS_NAMED.in(release)) {
      return given;
    }
    return job.arrayTaskId() == NoVal.NO_VAL ? "slurm-%j.out" : "slurm-%A_%a.out";
  }

  /**
   * The owner as a credential describes them. Under disable_send_gids it has only the ids, so that
   * each node looks the user up, unless the nodes depend on the description.
   */
  static Identity asSent(ClusterConfig config, Identity owner) {
    boolean isNeeded =
        Settings.ENABLE_NSS_SLURM.in(config)
            || (Settings.AUTH_IS_SLURM.in(config) && Settings.USE_CLIENT_IDS.in(config));
    return isNeeded || !Settings.DISABLE_SEND_GIDS.in(config)
        ? owner
        : Identity.builder().userId(owner.userId()).groupId(owner.groupId()).build();
  }

  private static JobCredentialBody.Builder common(
      ClusterState state, Job job, Identity identity, Release release, Instant made) {
    JobRequest request = job.request();
    List<NodeAllocation> shares = allocation(job).nodes();
    RunLengths sockets = new RunLengths();
    RunLengths cpus = new RunLengths();
    for (NodeAllocation share : shares) {
      NodeDefinition definition = definition(state, share);
      sockets.add(definition.coresPerSocket(), definition.sockets());
      cpus.add(ReportedCpus.of(state, request, share));
    }
    BitString cores = cores(job);
    ShownSharing sharing = ShownSharing.of(state, job);
    return JobCredentialBody.builder()
        .identity(asSent(state.config(), identity))
        .jobGres(WireGres.ofJob(allocation(job)))
        .coreSpec(request.coreSpecialization())
        .account(request.account())
        .aliasList(NodeAliases.of(state, job, release))
        .comment(request.comment())
        .constraints(Constraints.inForce(job))
        .endTime(WireTimes.seconds(job.endTime()))
        .extra(request.extra())
        .exclusive(sharing.exclusive() == 0 ? allocation(job).wholeNode() : sharing.exclusive())
        .oversubscribe(
            Behaviour.EXCLUSIVE_IS_NOT_SHARING.in(release)
                ? sharing.oversubscribe()
                : sharing.shared())
        .partition(job.partition().value())
        .qos(JobQos.name(state, job))
        .reservation(Reservations.nameHolding(state.reservations(), job))
        .restartCount(job.restartCount())
        .startTime(WireTimes.seconds(job.startTime()))
        .standardError(request.standardError())
        .standardInput(request.standardInput())
        .standardOutput(standardOutput(job, release))
        .x11(request.x11())
        .creationTime(WireTimes.seconds(made))
        .totalCoreCount(cores.size())
        .jobCores(cores)
        .coreArraySize(sockets.size())
        .coresPerSocket(sockets.ints(0))
        .socketsPerNode(sockets.ints(1))
        .coreArrayRepetitions(sockets.repetitions())
        .cpuArraySize(cpus.size())
        .cpuCounts(cpus.ints(0))
        .cpuCountRepetitions(cpus.repetitions())
        .jobNodeCount(shares.size())
        .taskCount(TaskCount.of(state, job))
        .jobHostList(hosts(job))
        .licenses(request.licenses())
        .selinuxContext(request.selinuxContext());
  }

  /** The job's cores, over all cores of its nodes. */
  private static BitString cores(Job job) {
    return BitString.joined(
        allocation(job).nodes().stream()
            .map(share -> NodeResources.heldBy(share).cores())
            .toList());
  }

  /** The node's shape; of a node that was changed since, what its cores say of it. */
  private static NodeDefinition definition(ClusterState state, NodeAllocation share) {
    int held = NodeResources.heldBy(share).cores().size();
    return state
        .nodes()
        .get(share.node())
        .map(node -> node.definition())
        .filter(found -> NodeResources.coreCount(found) == held)
        .orElseGet(() ->
            NodeDefinition.builder().name(share.node()).sockets(1).coresPerSocket(held).build());
  }
}
