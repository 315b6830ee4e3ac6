package baton.controller.dispatch.script;

import baton.controller.apply.health.FeatureReboots;
import baton.controller.apply.health.LostReboots;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.setting.PowerSettings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One run of a power program for many effects. Each job that wakes nodes owes a run of its own, but
 * an array of a thousand tasks must not start a thousand clients of a cloud's API.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/power_save.c.
 */
final class PowerCall {
  private static final String RESUME_FILE = "SLURM_RESUME_FILE=";

  /** An effect names its job only in its resume file. */
  private static final Pattern JOB = Pattern.compile("\"job_id\":([0-9]{1,10})");

  private PowerCall() {}

  /**
   * Returns one effect with the nodes of all; empty if no node is left.
   *
   * @param owed at least one, all for the same program
   */
  static Optional<Effect> merged(ClusterState state, List<Effect> owed) {
    List<String> hosts = new ArrayList<>();
    owed.forEach(one -> hosts.addAll(hosts(one)));
    if (powersDown(owed.get(0))) {
      hosts.removeIf(host -> isInUseAgain(state, NodeName.of(host)));
      hosts.removeIf(host -> owed.get(0).repeat() && mayBeWoken(state, NodeName.of(host)));
    } else if (owed.get(0).repeat()) {
      hosts.removeIf(host -> !awaitsBoot(state, host));
    } else if (resumes(owed.get(0))) {
      hosts.removeIf(host -> isOffAgain(state, NodeName.of(host)));
      hosts.removeIf(host -> isUpAndBusy(state, NodeName.of(host)));
    }
    if (hosts.isEmpty()) {
      return Optional.empty();
    }
    String all = HostList.of(hosts.stream().distinct().toList()).ranged();
    List<String> environment = new ArrayList<>(owed.get(0).environment());
    environment.replaceAll(variable ->
        variable.startsWith(RESUME_FILE) ? RESUME_FILE + file(state, owed, all) : variable);
    List<String> arguments = new ArrayList<>(owed.get(0).arguments());
    arguments.set(0, all);
    arguments.removeIf(String::isEmpty); // a reboot that changes no features
    return Optional.of(
        owed.get(0).toBuilder().arguments(arguments).environment(environment).build());
  }

  /** True for ResumeProgram, unless it reboots a node for a job. */
  static boolean powersUp(Effect owed) {
    return resumes(owed) && !FeatureReboots.isOrder(owed);
  }

  private static boolean resumes(Effect owed) {
    return owed.text().startsWith(PowerSettings.RESUME_PROGRAM.name());
  }

  /** A delayed or repeated ResumeProgram may reboot such a node, as it must for --reboot. */
  private static boolean isUpAndBusy(ClusterState state, NodeName name) {
    return hasJobsAgain(state, name)
        && !NodeLifecycle.has(state.nodes().require(name), NodeFlag.POWERING_UP);
  }

  /** The node was powered down while its ResumeProgram waited. Nothing would stop a new machine. */
  private static boolean isOffAgain(ClusterState state, NodeName name) {
    return state
        .nodes()
        .get(name)
        .filter(node -> NodeLifecycle.hasAny(node, NodeFlag.POWERING_DOWN, NodeFlag.POWERED_DOWN))
        .isPresent();
  }

  /** ResumeFailProgram counts, because it usually destroys the machine. */
  static boolean powersDown(Effect owed) {
    return owed.text().startsWith(PowerSettings.SUSPEND_PROGRAM.name())
        || owed.text().startsWith(PowerSettings.RESUME_FAIL_PROGRAM.name());
  }

  /** True if a repeated run has a node that it must not reboot or power down any more. */
  static boolean isOvertaken(ClusterState state, Effect call) {
    return hosts(call).stream()
        .anyMatch(host ->
            powersDown(call) ? isInUseAgain(state, NodeName.of(host)) : !awaitsBoot(state, host));
  }

  private static boolean awaitsBoot(ClusterState state, String host) {
    return state.nodes().get(NodeName.of(host)).filter(LostReboots::awaitsBoot).isPresent();
  }

  /**
   * Nothing keeps jobs from such a node while a program runs. Its SuspendTimeout is over, or
   * somebody has resumed it, so the first run has done its work.
   */
  private static boolean mayBeWoken(ClusterState state, NodeName name) {
    return state
        .nodes()
        .get(name)
        .filter(node -> mayGetJobs(node) && !NodeLifecycle.has(node, NodeFlag.POWERING_DOWN))
        .isPresent();
  }

  /** A new leader repeats a program. By then the node may have jobs, or get one at any moment. */
  private static boolean isInUseAgain(ClusterState state, NodeName name) {
    return hasJobsAgain(state, name)
        || (!isOffAgain(state, name)
            && state.nodes().get(name).filter(PowerCall::mayGetJobs).isPresent());
  }

  /** A down node that is powered up may return to service when it registers. */
  private static boolean mayGetJobs(Node node) {
    return !NodeLifecycle.isDown(node) || NodeLifecycle.has(node, NodeFlag.POWERING_UP);
  }

  private static boolean hasJobsAgain(ClusterState state, NodeName name) {
    return !state.holdingsOn(name).isEmpty()
        && state
            .nodes()
            .get(name)
            .filter(
                node -> !NodeLifecycle.hasAny(node, NodeFlag.POWERING_DOWN, NodeFlag.POWERED_DOWN))
            .isPresent();
  }

  /** Effects can share a run if they have the same program and the same features to activate. */
  static String mergeKey(Effect owed) {
    return owed.text() + owed.arguments().stream().skip(1).toList() + owed.repeat();
  }

  private static String nodes(Effect owed) {
    return owed.arguments().get(0);
  }

  private static List<String> hosts(Effect owed) {
    try {
      return HostList.parse(nodes(owed)).hosts();
    } catch (HostListException notHosts) {
      throw new IllegalStateException("a power program has an invalid node list", notHosts);
    }
  }

  /** It has the keys of all releases: 22.05 has other names for the nodes. */
  private static String file(ClusterState state, List<Effect> owed, String all) {
    ObjectNode file = JsonNodeFactory.instance.objectNode();
    ArrayNode jobs = file.put("all_nodes", all).put("all_nodes_resume", all).putArray("jobs");
    for (Effect one : owed) {
      job(state, one).ifPresent(job -> describe(state, job, nodes(one), jobs.addObject()));
    }
    return file.toString();
  }

  private static Optional<Job> job(ClusterState state, Effect owed) {
    return owed.environment().stream()
        .map(JOB::matcher)
        .filter(Matcher::find)
        .findFirst()
        .flatMap(found -> state.jobs().get(JobId.of(Long.parseLong(found.group(1)))))
        .filter(job -> !job.allocation().isEmpty());
  }

  private static void describe(ClusterState state, Job job, String woken, ObjectNode entry) {
    List<NodeName> held =
        job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
    ShownSharing sharing = ShownSharing.of(state, job);
    boolean apart = Behaviour.EXCLUSIVE_IS_NOT_SHARING.in(EmulatedRelease.of(state.config()));
    entry
        .put("job_id", job.id().value())
        .put("nodes", woken)
        .put("nodes_alloc", NodeLists.text(state.order(), held))
        .put("nodes_resume", woken)
        .put("partition", job.partition().value())
        .put("reservation", job.request().reservation())
        .put("features", Constraints.inForce(job))
        .put("extra", job.request().extra())
        .put("priority", job.priority())
        .put("exclusive", sharing.exclusiveWord())
        .put("oversubscribe", apart ? sharing.oversubscribeWord() : sharing.sharedWord());
  }
}
