package baton.controller.rules.step;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.resource.Resources;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What a job holds on each of its nodes, and what its steps use of that. Nodes are numbered in the
 * job's order. Read only; made for one step.
 */
public final class StepResources {
  private static final long UNREACHABLE = NodeFlag.NO_RESPOND.bit() | NodeFlag.POWERED_DOWN.bit();

  private final Job job;
  private final ClusterConfig config;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Resources> held = new ArrayList<>();
  private final List<Resources> used = new ArrayList<>();
  private final Map<NodeName, Integer> numbers = new HashMap<>();
  private final BitSet busy = new BitSet();

  /**
   * @param job a job that holds an allocation
   * @param steps its steps
   * @param lookUp finds a node; null for one that is gone
   */
  public StepResources(
      Job job, Collection<Step> steps, Function<NodeName, Node> lookUp, ClusterConfig config) {
    this.job = job;
    this.config = config;
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      Node node = lookUp.apply(share.node());
      Resources held = NodeResources.heldBy(share);
      numbers.put(share.node(), nodes.size());
      nodes.add(node == null ? gone(share.node(), held) : node);
      this.held.add(held);
      used.add(Resources.NONE);
    }
    steps.forEach(this::use);
  }

  private static Node gone(NodeName name, Resources held) {
    NodeDefinition oneSocket =
        NodeDefinition.builder()
            .name(name)
            .cpus(held.cpus())
            .coresPerSocket(Math.max(1, held.cores().size()))
            .build();
    return Node.builder()
        .name(name)
        .definition(oneSocket)
        .baseState(baton.controller.model.NodeState.DOWN)
        .build();
  }

  private void use(Step step) {
    boolean overlaps = StepFlag.OVERLAP.isIn(step.request().flags());
    boolean numbered = step.stepId() < NoVal.NO_VAL - 4;
    for (StepShare share : step.shares()) {
      Integer n = numbers.get(share.node());
      if (n == null || step.state() == JobState.PENDING || !numbered) {
        continue;
      }
      busy.set(n);
      if (!overlaps) {
        Resources own = NodeResources.heldBy(share);
        used.set(n, used.get(n).plus(step.memoryForAll() ? own.withMemory(0) : own));
      }
    }
  }

  Job job() {
    return job;
  }

  ClusterConfig config() {
    return config;
  }

  int size() {
    return held.size();
  }

  /** What the job holds there. */
  Resources held(int n) {
    return held.get(n);
  }

  /** What steps use of that, but for those that overlap, and for memory that all of them share. */
  public Resources used(int n) {
    return used.get(n);
  }

  /** What is left there for one more step. */
  Resources left(int n) {
    return held.get(n).minus(used.get(n));
  }

  NodeDefinition definition(int n) {
    return nodes.get(n).definition();
  }

  Node node(int n) {
    return nodes.get(n);
  }

  /** The node's number in the job; -1 if the job has no such node. */
  public int numberOf(String name) {
    Integer n = name.isEmpty() ? null : numbers.get(NodeName.of(name));
    return n == null ? -1 : n;
  }

  /** Nodes where a numbered step runs. */
  BitSet busy() {
    return (BitSet) busy.clone();
  }

  BitSet up() {
    BitSet up = new BitSet();
    for (int n = 0; n < size(); n++) {
      up.set(n, !NodeLifecycle.isDown(nodes.get(n)));
    }
    return up;
  }

  /** True if a node of the job does not answer, or is only being started. */
  boolean hasUnreachable() {
    return nodes.stream().anyMatch(node -> (node.flags() & UNREACHABLE) != 0);
  }

  boolean memoryCounts() {
    return SelectTypeParameter.CR_MEMORY.isIn(config.selectTypeParameters());
  }

  long totalCpus() {
    return held.stream().mapToLong(Resources::cpus).sum();
  }

  /** CPUs that Slurm counts for one core of the node. */
  int threadsUsed(int n) {
    return NodeCapacity.cpusOfCore(definition(n));
  }

  /** Threads of each core that the step, or else its job, wants to use; NO_VAL16 for no say. */
  int threadsAsked(int ofStep) {
    if (ofStep != 0 && ofStep != NoVal.NO_VAL16) {
      return ofStep;
    }
    int ofJob = job.request().threadsPerCore();
    return ofJob == 0 ? NoVal.NO_VAL16 : ofJob;
  }

  /** True if tasks get one thread of each core that they are given. */
  boolean oneThreadPerCore(int ofStep) {
    int ofJob = job.request().threadsPerCore();
    Allocation allocation = job.allocation().get(0);
    int bind = job.request().cpuBindType();
    return ofStep == 1
        || (ofStep == NoVal.NO_VAL16 && ofJob == 1)
        || (allocation.wholeNode() != 1
            && SelectTypeParameter.allocatesCores(config.selectTypeParameters())
            && bind != NoVal.NO_VAL16
            && CpuBindFlag.ONE_THREAD_PER_CORE.isIn(bind));
  }
}
