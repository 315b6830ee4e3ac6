package baton.controller.sim;

import baton.controller.apply.Fixture;
import baton.controller.check.Tiers;
import baton.controller.check.Tiers.Tier;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.preemption.PreemptMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How big a simulated cluster is and how it is configured.
 *
 * @param controllers how many
 * @param nodes how many, named n1, n2 ...
 * @param cores of each node
 * @param memoryMiB of each node
 * @param killWaitSeconds KillWait
 * @param slurmdTimeoutSeconds SlurmdTimeout
 * @param minJobAgeSeconds MinJobAge
 * @param credentialSeconds cred_expire of AuthInfo
 * @param hasProlog whether nodes run a prolog
 * @param hasEpilog whether nodes run an epilog
 * @param gpus of each node
 * @param licenses of the one kind that there is
 * @param snapshotEvery how many entries after which a controller takes a snapshot
 * @param tiers the partitions that preempt each other
 * @param power null where no power is saved
 * @param hasHetJobs whether users submit heterogeneous jobs
 * @param hasSteps whether scripts and allocations start steps
 * @param ctldScripts PrologSlurmctld and EpilogSlurmctld
 */
record ClusterShape(
    int controllers,
    int nodes,
    int cores,
    long memoryMiB,
    int killWaitSeconds,
    int slurmdTimeoutSeconds,
    int minJobAgeSeconds,
    long credentialSeconds,
    boolean hasProlog,
    boolean hasEpilog,
    int gpus,
    int licenses,
    int snapshotEvery,
    Tiers tiers,
    PowerShape power,
    boolean hasHetJobs,
    boolean hasSteps,
    CtldScripts.Shape ctldScripts) {
  static final String LICENSE = "matlab";

  static ClusterShape of(Chance chance, Set<Feature> features) {
    boolean preempts = features.contains(Feature.PREEMPT);
    boolean hasHetJobs = features.contains(Feature.HET);
    boolean hasSteps = features.contains(Feature.STEPS);
    return new ClusterShape(
        chance.perMille(250) ? 1 : 3,
        // components share no node, and steps span several
        chance.pick(hasHetJobs || hasSteps ? List.of(2, 3, 3, 4, 4) : List.of(1, 1, 2, 3, 4)),
        chance.pick(List.of(2, 4)),
        1000,
        chance.pick(List.of(2, 5, 10)),
        chance.pick(List.of(20, 20, 45, 300)),
        chance.pick(List.of(20, 60, 120)),
        credentialSeconds(chance),
        chance.perMille(500),
        chance.perMille(700),
        chance.of("gpus").pick(List.of(0, 1, 2, 3)),
        chance.of("licenses").number(1, 3),
        chance.number(40, 200),
        preempts ? randomTiers(chance.of("tiers")) : Tiers.NONE,
        features.contains(Feature.POWER) ? PowerShape.of(chance.of("power"), preempts) : null,
        hasHetJobs,
        hasSteps,
        features.contains(Feature.CTLD_SCRIPTS)
            ? CtldScripts.Shape.of(chance.of("ctld"))
            : CtldScripts.Shape.NONE);
  }

  private static Tiers randomTiers(Chance chance) {
    boolean gang = chance.perMille(600);
    List<PreemptMode> modes = new ArrayList<>(List.of(PreemptMode.CANCEL, PreemptMode.REQUEUE));
    if (gang) {
      modes.addAll(List.of(PreemptMode.SUSPEND, PreemptMode.SUSPEND));
    }
    List<Tier> partitions = new ArrayList<>();
    for (int level = chance.number(2, 3); level > 0; level--) {
      partitions.add(
          new Tier(
              level,
              chance.perMille(100) ? PreemptMode.OFF : chance.pick(modes),
              chance.pick(List.of(0, 0, 5, 30, 150)),
              gang ? chance.number(1, 3) : rowsWithoutGang(chance, level)));
    }
    return new Tiers(partitions, gang ? chance.pick(List.of(5, 30, 30)) : 0);
  }

  /** In half of these clusters, most partitions oversubscribe. */
  private static int rowsWithoutGang(Chance chance, int level) {
    return chance.of("sharing").perMille(500)
        ? chance.of("rows" + level).pick(List.of(0, 1, 1, 2, 2))
        : 0;
  }

  /** Sometimes the least that slurmd takes: it forgets what was ended before late messages came. */
  private static long credentialSeconds(Chance chance) {
    long usual = chance.pick(List.of(30L, 60L, 120L));
    return chance.of("credentials").perMille(100) ? 5 : usual;
  }

  static String nodeName(int node) {
    return "n" + (node + 1);
  }

  ClusterConfig config() {
    List<NodeDefinition> definitions = new ArrayList<>();
    List<NodeName> names = new ArrayList<>();
    for (int node = 0; node < nodes; node++) {
      NodeName name = NodeName.of(nodeName(node));
      names.add(name);
      definitions.add(
          NodeDefinition.builder()
              .name(name)
              .address("10.0.0." + (node + 1))
              .port(6818)
              .cpus(cores)
              .coresPerSocket(cores)
              .realMemoryMiB(memoryMiB)
              .gres(gpus == 0 ? null : "gpu:" + gpus)
              .build());
    }
    Partition partition =
        Partition.builder().name(PartitionName.of("main")).members(names).flags(1).build();
    ClusterConfig plain =
        ClusterConfig.builder()
            .clusterName("simulated")
            .release("22.05")
            .nodes(definitions)
            .partitions(List.of(partition))
            .selectTypeParameters(0x14)
            .killWaitSeconds(killWaitSeconds)
            .slurmdTimeoutSeconds(slurmdTimeoutSeconds)
            .minJobAgeSeconds(minJobAgeSeconds)
            .returnToService(2)
            .hasProlog(hasProlog)
            .hasEpilog(hasEpilog)
            .parameters(
                List.of(
                    parameter("AuthInfo", "cred_expire=" + credentialSeconds),
                    parameter("GresTypes", "gpu"),
                    parameter("Licenses", LICENSE + ":" + licenses)))
            .build();
    ClusterConfig tiered = tiers.preempts() ? withTiers(plain, names) : plain;
    ClusterConfig scripted = hasCtldScripts() ? with(tiered, ctldScripts.lines()).build() : tiered;
    return savesPower() ? withPower(scripted) : scripted;
  }

  boolean hasCtldScripts() {
    return !ctldScripts.equals(CtldScripts.Shape.NONE);
  }

  boolean savesPower() {
    return power != null;
  }

  private ClusterConfig withPower(ClusterConfig plain) {
    return with(plain, power.lines().stream())
        .release(power.release())
        .returnToService(power.returnToService())
        .build();
  }

  private static ClusterConfig.Builder with(ClusterConfig plain, Stream<String> lines) {
    List<Parameter> parameters = new ArrayList<>(plain.parameters());
    parameters.addAll(Fixture.parameters(lines));
    return plain.toBuilder().parameters(parameters);
  }

  private ClusterConfig withTiers(ClusterConfig plain, List<NodeName> names) {
    List<Partition> partitions = new ArrayList<>();
    for (Tier tier : tiers.partitions()) {
      partitions.add(
          Partition.builder()
              .name(tier.name())
              .members(names)
              .priorityTier(tier.level())
              .preemptMode(tier.mode().bit())
              .graceTimeSeconds(tier.graceSeconds())
              .maxShare(tier.rows() > 0 ? OverSubscribeFlag.FORCE.bit() | tier.rows() : 1)
              .build());
    }
    List<Parameter> parameters = new ArrayList<>(plain.parameters());
    parameters.add(parameter("PreemptType", "preempt/partition_prio"));
    int mode = PreemptMode.CANCEL.bit();
    if (tiers.hasGang()) {
      parameters.add(parameter("SchedulerTimeSlice", String.valueOf(tiers.sliceSeconds())));
      mode = PreemptMode.SUSPEND.bit() | PreemptFlag.GANG.bit();
    }
    return plain.toBuilder()
        .partitions(partitions)
        .preemptMode(mode)
        .parameters(parameters)
        .build();
  }

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }
}
