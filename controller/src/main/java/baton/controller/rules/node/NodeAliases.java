package baton.controller.rules.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A job's alias list (SLURM_NODE_ALIASES): where its cloud and dynamic nodes are, for programs that
 * cannot ask for it. {@code n1:[10.0.0.1]:host1,n2:[10.0.0.2]:host2}.
 *
 * <p>Source of the behaviour: 22.05-24.11 src/slurmctld/node_scheduler.c.
 */
public final class NodeAliases {
  private static final long DYNAMIC = NodeFlag.DYNAMIC_NORM.bit() | NodeFlag.DYNAMIC_FUTURE.bit();
  private static final long NOT_IN_FILES = NodeFlag.CLOUD.bit() | DYNAMIC;
  private static final long NOT_UP = NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWERING_UP.bit();

  /** Makes salloc wait for all nodes; it and srun ask again when they are up. */
  private static final String NOT_YET_KNOWN = "TBD";

  private NodeAliases() {}

  /** Whether slurm.conf may not tell where the node is. */
  public static boolean isNotInFiles(Node node) {
    return (node.flags() & NOT_IN_FILES) != 0;
  }

  /**
   * For launches and credentials. Never "TBD": slurmd refuses a step whose list it cannot parse.
   *
   * @return null if there is nothing to tell a program of that release
   */
  public static String of(ClusterState state, Job job, Release receiver) {
    if (!Behaviour.JOBS_CARRY_NODE_ALIASES.in(receiver)) {
      return null;
    }
    long listed = listed(state);
    String list =
        nodes(state, job).stream()
            .filter(node -> (node.flags() & listed) != 0)
            .map(NodeAliases::entry)
            .collect(Collectors.joining(","));
    return list.isEmpty() ? null : list;
  }

  /** For srun and salloc, which are told of an allocation while its nodes still boot. */
  public static String ofAllocation(ClusterState state, Job job, Release receiver) {
    return awaitsAddresses(state, job) ? NOT_YET_KNOWN : of(state, job, receiver);
  }

  /**
   * Whether the job's credentials are to say where its nodes are, which takes the list's place from
   * 23.11 on. Not while one of them is off or boots: it may come up at another address.
   */
  public static boolean areInCredentials(ClusterState state, Job job, Release receiver) {
    if (Behaviour.JOBS_CARRY_NODE_ALIASES.in(receiver)) {
      return false;
    }
    List<Node> nodes = nodes(state, job);
    long unknown = hasCloudDns(state) ? DYNAMIC : NOT_IN_FILES;
    return nodes.stream().anyMatch(node -> (node.flags() & unknown) != 0)
        && nodes.stream().noneMatch(node -> (node.flags() & NOT_UP) != 0);
  }

  private static boolean awaitsAddresses(ClusterState state, Job job) {
    if (!JobFlag.CONFIGURING.isIn(job.stateFlags())) {
      return false;
    }
    List<Node> nodes = nodes(state, job);
    if (hasCloudDns(state)
        && nodes.stream().noneMatch(node -> NodeLifecycle.has(node, NodeFlag.DYNAMIC_NORM))) {
      return false;
    }
    long awaited =
        areDynamicApart(state) ? NodeFlag.CLOUD.bit() : NodeFlag.CLOUD.bit() | listed(state);
    return nodes.stream()
        .anyMatch(node -> (node.flags() & awaited) != 0 && (node.flags() & NOT_UP) != 0);
  }

  /** The kinds of nodes that the list has. */
  private static long listed(ClusterState state) {
    if (!hasCloudDns(state)) {
      return NOT_IN_FILES;
    }
    return areDynamicApart(state) ? DYNAMIC : 0;
  }

  private static boolean hasCloudDns(ClusterState state) {
    return SlurmctldParameters.CLOUD_DNS.in(state.config());
  }

  private static boolean areDynamicApart(ClusterState state) {
    return Behaviour.ALIASES_TELL_DYNAMIC_FROM_CLOUD.in(EmulatedRelease.of(state.config()));
  }

  /** The job's cloud and dynamic nodes, in the order of its node list. */
  private static List<Node> nodes(ClusterState state, Job job) {
    return job.allocation().stream()
        .flatMap(allocation -> state.order().sorted(allocation.nodes()).stream())
        .flatMap(share -> state.nodes().get(share.node()).stream())
        .filter(NodeAliases::isNotInFiles)
        .toList();
  }

  private static String entry(Node node) {
    String name = node.name().value();
    return name
        + ":["
        + orElse(node.definition().address(), name)
        + "]:"
        + orElse(node.definition().hostName(), name);
  }

  private static String orElse(String text, String otherwise) {
    return text == null || text.isEmpty() ? otherwise : text;
  }
}
