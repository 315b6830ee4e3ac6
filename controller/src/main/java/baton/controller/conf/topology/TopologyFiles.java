package baton.controller.conf.topology;

import baton.controller.conf.node.ConfiguredNode;
import baton.controller.conf.node.NodesAndPartitions;
import baton.controller.conf.node.PartitionLine;
import baton.controller.conf.text.ConfValues;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.TopologyIndex;
import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.rules.topology.NodeRanks;
import baton.controller.snapshot.Digests;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.Release;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** The topologies that the files beside slurm.conf define. */
public final class TopologyFiles {
  public static final String CONF = "topology.conf";
  public static final String YAML = "topology.yaml";

  private static final Set<String> FLAT_NAMES = Set.of("", "none", "default", Topology.FLAT);
  private static final Set<String> IN_CONF = Set.of(Topology.TREE, Topology.BLOCK, Topology.RING);

  private final Path slurmConf;
  private final Release release;
  private final ConfValues values;
  private final ConfProblems problems;
  private final List<TopologySource> sources = new ArrayList<>();

  /** Reads the file that slurmctld of this release would read. Blocks. */
  public TopologyFiles(Path slurmConf, Release release, ConfValues values, ConfProblems problems) {
    this.slurmConf = slurmConf;
    this.release = release;
    this.values = values;
    this.problems = problems;
    Path yaml = slurmConf.resolveSibling(YAML);
    String plugin =
        Objects.toString(values.set("TopologyPlugin"), "")
            .toLowerCase(Locale.ROOT)
            .replace("topology/", "");
    if (Behaviour.TOPOLOGIES_HAVE_NAMES.in(release) && Files.exists(yaml)) {
      sources.addAll(new TopologyYaml(yaml, release, problems).read());
    } else if (!FLAT_NAMES.contains(plugin)) {
      readConf(slurmConf.resolveSibling(CONF), TopologyDefinition.builder().plugin(plugin).build());
    }
  }

  /** Whether the topology's units come from topology.conf. */
  public static boolean needsConf(TopologyDefinition topology) {
    return !topology.fromYaml() && IN_CONF.contains(topology.plugin());
  }

  private void readConf(Path file, TopologyDefinition header) {
    TopologySource source =
        new TopologySource(header, new ConfLine(file, 0, 0, ""), release, problems);
    sources.add(source);
    if (header.plugin().equals(Topology.TORUS)) {
      problems.error(slurmConf, "topology/torus3d needs " + YAML + "; copy it from a node");
      return;
    }
    if (!needsConf(header)) {
      problems.warning(
          source.start(),
          "topology/" + header.plugin() + " is not supported; jobs are placed without it");
      return;
    }
    // A controller host that lacks the file can still serve, unless the node order depends on it.
    if (Files.notExists(file) && !NodeRanks.apply(release, header, values.set("TopologyParam"))) {
      problems.warning(
          file, "no such file, so jobs are placed without a topology; copy it from a node");
      return;
    }
    if (!Files.isRegularFile(file) || file.toFile().length() > 0) {
      new ConfReader(problems, new TopologyConf(source, release, problems), release).read(file);
    }
    source.finish();
  }

  /** The cluster's default comes first. Empty if no topology is configured. */
  public List<TopologyDefinition> definitions() {
    return sources.stream()
        .map(TopologySource::definition)
        .sorted(Comparator.comparing(one -> !one.clusterDefault()))
        .toList();
  }

  /** Extends the digest of slurm.conf, so that an outdated topology file is recognised too. */
  public String digest(String ofSlurmConf) {
    if (sources.isEmpty()) {
      return ofSlurmConf;
    }
    List<Object> parts = new ArrayList<>(List.of(ofSlurmConf));
    for (TopologyDefinition one : definitions()) {
      parts.add(
          List.of(
              one.name(), one.plugin(), one.blockSizes(), one.blockLevels(), one.alphaStepRank()));
      one.units()
          .forEach(unit ->
              parts.add(
                  Arrays.asList(unit.name(), unit.nodes(), unit.children(), unit.linkSpeed())));
      one.units().stream()
          .filter(unit -> !unit.dims().isEmpty())
          .forEach(torus -> addTorus(parts, torus));
    }
    return Digests.sha256Hex(parts.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static void addTorus(List<Object> parts, TopologyUnit torus) {
    parts.add(torus.dims());
    torus.regions().forEach(one -> parts.add(Arrays.asList(one.anchor(), one.dims(), one.nodes())));
    torus.shapes().forEach(one -> parts.add(List.of(one.dims(), one.seed(), one.spacing())));
  }

  /** How slurmctld sorts these nodes into its table. */
  public Comparator<String> nodeOrder(List<ConfiguredNode> nodes) {
    return NodeRanks.order(release, definitions(), values.set("TopologyParam"), () -> lookup(nodes))
        .orElseGet(() -> NodeOrder.ofTable(release, values.set("TopologyPlugin")));
  }

  /** Checks the topologies against the nodes and partitions of slurm.conf. */
  public void check(NodesAndPartitions lines) {
    if (problems.refused()) {
      return;
    }
    sources.forEach(source -> source.check(lookup(lines.nodes())));
    List<NodeDefinition> nodes = new ArrayList<>();
    TopologyIndex index = TopologyIndex.NONE;
    for (ConfiguredNode node : lines.nodes()) {
      NodeName name = NodeName.of(node.name());
      nodes.add(NodeDefinition.builder().name(name).hostName(node.hostname()).build());
      index = index.with(name, node.line().topology());
    }
    index = index.with(ClusterConfig.builder().nodes(nodes).topologies(definitions()).build());
    if (!index.misplaced().isEmpty()) {
      problems.error(
          slurmConf,
          "Topology= of "
              + HostList.of(index.misplaced().stream().map(NodeName::value).toList())
              + " names no block, leaf switch or free position; write TOPOLOGY:UNIT with names from the topology file");
    }
    for (PartitionLine partition : lines.partitions()) {
      if (index.named(partition.topology()).isEmpty()) {
        problems.error(
            slurmConf,
            "partition "
                + partition.name()
                + " has Topology="
                + partition.topology()
                + ", which "
                + YAML
                + " does not define");
      }
    }
  }

  private static NodeLookup lookup(List<ConfiguredNode> nodes) {
    return new NodeLookup(nodes, ConfiguredNode::name, ConfiguredNode::hostname);
  }
}
