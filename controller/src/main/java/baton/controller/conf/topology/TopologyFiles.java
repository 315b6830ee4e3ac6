package baton.controller.conf.topology;

import baton.controller.conf.node.ConfiguredNode;
import baton.controller.conf.node.NodesAndPartitions;
import baton.controller.conf.text.ConfLine;
import baton.controller.conf.text.ConfProblems;
import baton.controller.conf.text.ConfReader;
import baton.controller.conf.text.ConfValues;
import baton.controller.model.TopologyDefinition;
import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.Topology;
import baton.protocol.type.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** The topologies that the files beside slurm.conf define. */
public final class TopologyFiles {
  private final Release release;
  private final ConfValues values;
  private final ConfProblems problems;
  private final List<TopologySource> sources = new ArrayList<>();

  private TopologyFiles(Release release, ConfValues values, ConfProblems problems) {
    this.release = release;
    this.values = values;
    this.problems = problems;
  }

  /** Reads the file that slurmctld of this release would read. Blocks. */
  public static TopologyFiles beside(
      Path slurmConf, Release release, ConfValues values, ConfProblems problems) {
    TopologyFiles files = new TopologyFiles(release, values, problems);
    files.readConf(slurmConf.resolveSibling("topology.conf"));
    return files;
  }

  private void readConf(Path file) {
    String plugin = Objects.toString(values.set("TopologyPlugin"), "").replace("topology/", "");
    if (!plugin.equals(Topology.TREE) && !plugin.equals(Topology.BLOCK)) {
      return;
    }
    TopologySource source =
        new TopologySource(
            TopologyDefinition.builder().plugin(plugin).build(),
            new ConfLine(file, 0, 0, ""),
            release,
            problems);
    sources.add(source);
    if (Files.notExists(file)) {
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

  /** Checks the topologies against the nodes and partitions of slurm.conf. */
  public void check(NodesAndPartitions lines) {
    sources.forEach(source -> source.check(lookup(lines.nodes())));
  }

  private static NodeLookup lookup(List<ConfiguredNode> nodes) {
    return new NodeLookup(nodes, ConfiguredNode::name, ConfiguredNode::hostname);
  }
}
