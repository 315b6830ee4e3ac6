package baton.controller.conf.node;

import baton.controller.model.GresLine;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblem;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.KeyValue;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * gres.conf on the controllers' hosts: the devices of powered-down nodes that have never
 * registered, and the cores near them. Other nodes tell of theirs.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class GresConf {
  private static final String NAME = "gres.conf";

  /** A flag of what has files, but is not given out by them. */
  private static final String COUNTED = "countonly";

  private final ConfProblems problems;
  private final List<Line> lines = new ArrayList<>();

  /** What nodes have; all nodes if none are named. */
  private record Line(HostList nodes, GresLine has) {}

  private GresConf(ConfProblems problems) {
    this.problems = problems;
  }

  /** Reads the file beside slurm.conf, if there is one; what is wrong in it is told of. */
  public static GresConf beside(Path slurmConf, Release release, ConfProblems problems) {
    GresConf conf = new GresConf(problems);
    Path file = slurmConf.resolveSibling(NAME);
    if (Files.exists(file)) {
      ConfProblems own = new ConfProblems();
      new ConfReader(own, conf.new Statements(), release).read(file);
      for (ConfProblem problem : own.all()) {
        problems.warning(
            file, problem.message() + "; powered-down nodes use the values in slurm.conf");
      }
    }
    return conf;
  }

  /** What a node has of it. */
  public List<GresLine> of(String node) {
    return lines.stream()
        .filter(line -> line.nodes() == null || line.nodes().contains(node))
        .map(Line::has)
        .toList();
  }

  private final class Statements implements ConfReader.Sink {
    @Override
    public void take(ConfLine line) {
      Map<String, String> values = new HashMap<>();
      int position = 0;
      for (KeyValue pair = KeyValue.scan(line.text(), position);
          pair != null;
          pair = KeyValue.scan(line.text(), position)) {
        values.put(pair.lowerKey(), pair.value());
        position = pair.end();
      }
      String files = values.getOrDefault("file", values.get("multiplefiles"));
      boolean counted = values.getOrDefault("flags", "").toLowerCase(Locale.ROOT).contains(COUNTED);
      if (values.containsKey("name") && files != null && !counted) {
        try {
          String nodes = values.get("nodename");
          lines.add(new Line(nodes == null ? null : HostList.parse(nodes), has(values, files)));
        } catch (HostListException broken) {
          problems.warning(line, broken.getMessage() + "; line ignored");
        }
      }
    }

    @Override
    public String clusterName() {
      return null;
    }
  }

  private static GresLine has(Map<String, String> values, String files) throws HostListException {
    String type = values.get("type");
    return GresLine.builder()
        .name(values.get("name"))
        .type(type)
        .count(values.containsKey("file") ? count(files) : 1) // MultipleFiles are one device's
        .cores(values.getOrDefault("cores", values.get("cpus")))
        .links(values.get("links"))
        .flags(GresFlag.HAS_FILE.bit() | (type == null ? 0 : GresFlag.HAS_TYPE.bit()))
        .build();
  }

  /** How many files a text such as {@code /dev/nvidia[0-3]} names. */
  private static long count(String files) throws HostListException {
    return HostList.parse(files.replaceAll("[^,\\[\\]]*/", "")).hosts().size();
  }
}
