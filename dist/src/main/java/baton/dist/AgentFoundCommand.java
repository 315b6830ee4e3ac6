package baton.dist;

import baton.agent.AgentOptions;
import baton.agent.AgentRefused;
import baton.agent.ClusterBootstrap;
import baton.agent.ClusterJoin;
import baton.agent.group.AgentIdentity;
import baton.agent.host.HostFacts;
import baton.agent.host.HostPaths;
import baton.controller.host.StartRefused;
import baton.controller.machine.MachineToken;
import baton.controller.machine.MachineWire;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MeshRange;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.startup.MungeTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton agent found}. */
@Command(
    name = "found",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a cluster with this machine as its first controller, and allows others to join.",
      "If a controller already runs here, adds agents to its cluster and keeps its slurm.conf."
    })
final class AgentFoundCommand implements Callable<Integer> {
  private static final int PORT = 51820;

  /** A controller that has just started says so for a moment. */
  private static final int TRIES = 120;

  private static final long PAUSE_MILLIS = 250;

  @Spec private CommandSpec spec;
  @Mixin private AgentHost host;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      defaultValue = "cluster",
      description = "ClusterName of a new cluster; default: ${DEFAULT-VALUE}.")
  private String cluster;

  @Option(
      names = "--mesh",
      paramLabel = "NETWORK",
      defaultValue = "10.99.0.0/16",
      description = "Address range reserved for the mesh; default: ${DEFAULT-VALUE}.")
  private String mesh;

  @Option(
      names = "--mesh6",
      paramLabel = "NETWORK",
      description = "IPv6 address range of the mesh.")
  private String mesh6;

  @Option(
      names = "--mesh-port",
      paramLabel = "PORT",
      defaultValue = "" + PORT,
      description = "UDP port of the mesh (PORT+1 is used too); default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--conf-lines",
      paramLabel = "FILE",
      description = "Extra lines for slurm.conf. They override Baton's defaults.")
  private Path lines;

  @Option(
      names = "--machines",
      paramLabel = "NAMES",
      description = "Other machines to add, such as n[2-5]. Prints the command to run on each.")
  private String machines;

  @Option(
      names = "--controllers",
      paramLabel = "NAMES",
      description = "Machines that also run a controller. Name two to survive one failure.")
  private String controllers;

  @Option(
      names = "--roles",
      paramLabel = "ROLE,...",
      defaultValue = "controller,node",
      description = "Roles of this machine; default: ${DEFAULT-VALUE}.")
  private String roles;

  @Override
  public Integer call() throws InterruptedException {
    AgentOptions options = host.options();
    List<String> others = machines == null ? List.of() : HostNames.expand(spec, machines);
    List<String> leading = controllers == null ? List.of() : HostNames.expand(spec, controllers);
    if (!others.containsAll(leading)) {
      throw new ParameterException(
          spec.commandLine(), "every host in --controllers must also be in --machines");
    }
    checkNetwork("--mesh", mesh);
    checkNetwork("--mesh6", mesh6);
    return host.run(say -> found(options, others, leading, say));
  }

  private int found(
      AgentOptions options, List<String> others, List<String> leading, Consumer<String> say)
      throws AgentRefused, StartRefused, IOException, InterruptedException {
    if (AgentIdentity.load(options.paths().state()).isPresent()) {
      throw new AgentRefused(
          "this machine already belongs to a cluster. To add other machines, run baton agent add");
    }
    Map<String, String> settings = new HashMap<>();
    settings.put(ControlField.OPERATION, MachineWire.SET);
    settings.put(MachineWire.MESH, mesh);
    AgentCommand.put(settings, MachineWire.MESH6, mesh6);
    settings.put(MachineWire.PORT, Integer.toString(port));
    Collection<String> controls;
    Path data = options.paths().data();
    if (ClusterBootstrap.hasController(data)) {
      controls = GroupClient.addresses(data);
      settings.put(MachineWire.SOURCE, "site");
    } else {
      String own =
          lines == null ? null : AgentCommand.confLines(spec, AgentCommand.fileText(spec, lines));
      MachineSettings known =
          MachineSettings.builder()
              .clusterName(cluster)
              .mesh(mesh)
              .slurmConf(own)
              .allocatesMemory(true)
              .build();
      controls = List.of(new ClusterBootstrap(options, say).begin(known));
      settings.put(MachineWire.SOURCE, "group");
      settings.put(MachineWire.CLUSTER, cluster);
      settings.put(MachineWire.MEMORY, "1");
      AgentCommand.put(settings, MachineWire.SLURM_CONF, own);
    }
    settings.put(
        MachineWire.MUNGE_KEY, AgentCommand.base64(Files.readAllBytes(HostPaths.MUNGE_KEY)));
    int code;
    try (MungeTrust trust = MungeTrust.of(HostPaths.SLURM_CONF)) {
      ask(controls, settings, trust);
      MachineToken own =
          MachineToken.parse(token(controls, HostFacts.name(), roles, trust)).orElseThrow();
      new ClusterJoin(options, say).join(own, true);
      host.rememberEndpoint();
      code = host.startAgent(options, say);
      for (String other : others) {
        String role = leading.contains(other) ? "controller,node" : "node";
        say.accept(
            "on " + other + ": " + AgentCommand.howToJoin(token(controls, other, role, trust)));
      }
    }
    return code;
  }

  /** Before anything is begun. */
  private void checkNetwork(String option, String network) {
    try {
      if (network != null) {
        MeshRange.of(network);
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage(), e);
    }
  }

  private static Map<String, String> ask(
      Collection<String> controls, Map<String, String> fields, MungeTrust trust)
      throws AgentRefused, IOException, InterruptedException {
    Map<String, String> answer = GroupClient.ask(controls, fields, trust);
    for (int i = 0; i < TRIES && ControlField.WAIT.equals(answer.get(ControlField.OUTCOME)); i++) {
      Thread.sleep(PAUSE_MILLIS);
      answer = GroupClient.ask(controls, fields, trust);
    }
    if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
      throw new AgentRefused(
          answer.getOrDefault(ControlField.WHY, "the controllers refused the request"));
    }
    return answer;
  }

  private static String token(
      Collection<String> controls, String name, String roles, MungeTrust trust)
      throws AgentRefused, IOException, InterruptedException {
    Map<String, String> wish =
        Map.of(
            ControlField.OPERATION,
            MachineWire.ADD,
            MachineWire.NAME,
            name,
            MachineWire.ROLES,
            roles,
            MachineWire.REPLACE,
            "1");
    return ask(controls, wish, trust).get(MachineWire.TOKEN);
  }
}
