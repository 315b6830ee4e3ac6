package baton.dist;

import baton.agent.munge.MungeRelay;
import baton.controller.machine.MachineWire;
import baton.controller.model.machine.SiteFiles;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.group.FailureText;
import baton.dist.console.ExitCode;
import baton.dist.console.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton agent}: the machines of the cluster, and what runs on each of them. */
@Command(
    name = "agent",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AgentFoundCommand.class,
      AgentJoinCommand.class,
      AgentRunCommand.class,
      AgentStatusCommand.class
    },
    description = {
      "Forms a cluster from machines and manages their mesh, munge key, slurm.conf and daemons.",
      "Run found, join and run as root on the machine itself. The others contact any controller."
    })
final class AgentCommand implements Runnable {
  private static final int MAX_CONF_LINES_BYTES = 15 << 10;

  private static final String FORCE =
      "Proceed even if jobs may be harmed or Kubernetes may lose its data.";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Allows machines to join within one hour, and prints the command to run on each.",
        "Use it for a reinstalled machine too. The machine keeps its address."
      })
  int add(
      @Mixin GroupAccess access,
      @Parameters(
              paramLabel = "NAMES",
              description = "Host names without a domain, as n1,n2 or n[1-5].")
          String names,
      @Option(
              names = "--roles",
              paramLabel = "ROLE,...",
              description =
                  "controller, node, login, k3s-server, k3s-agent; default: node, or the roles that a known machine has.")
          String roles,
      @Option(
              names = "--replace",
              description =
                  "Proceed even if a machine of that name responds. The new one replaces it on"
                      + " joining.")
          boolean replace,
      @Option(
              names = "--for",
              paramLabel = "TIME",
              description =
                  "Issue one token for all machines, valid for TIME: 30m, 24h, 7d. Each can use"
                      + " it once.")
          String life,
      @Option(names = "--force", description = FORCE) boolean force) {
    Long seconds = life == null ? null : seconds(life);
    AtomicReference<String> shared = new AtomicReference<>();
    int worst = ExitCode.DONE;
    for (String name : HostNames.expand(spec, names)) {
      Map<String, String> fields = new HashMap<>();
      fields.put(ControlField.OPERATION, MachineWire.ADD);
      fields.put(MachineWire.NAME, name);
      fields.put(MachineWire.ROLES, roles == null ? "node" : roles);
      flag(fields, MachineWire.KEEP_ROLES, roles == null);
      flag(fields, MachineWire.REPLACE, replace);
      flag(fields, MachineWire.FORCE, force);
      put(fields, MachineWire.VALID_SECONDS, seconds);
      put(fields, MachineWire.TOKEN, shared.get());
      int code =
          access.ask(
              fields,
              (out, answer) -> {
                String token = answer.get(MachineWire.TOKEN);
                if (life != null) {
                  shared.compareAndSet(null, token);
                }
                if (access.json()) {
                  Json.print(
                      out,
                      json -> {
                        json.writeStringProperty("name", name);
                        json.writeStringProperty("token", token);
                      });
                } else if (!token.equals(shared.get())) {
                  out.println(name + ": " + howToJoin(token));
                }
              });
      worst = Math.max(worst, code);
    }
    // Printed last, since the token admits only the names that were added before it is used.
    if (shared.get() != null && !access.json()) {
      spec.commandLine().getOut().println(names + ": " + howToJoin(shared.get()));
      spec.commandLine().getOut().flush();
    }
    return worst;
  }

  @Command(
      name = "roles",
      mixinStandardHelpOptions = true,
      description = {
        "Changes a machine's roles. Its agent starts the daemons that they need.",
        "A new controller joins automatically. Before you drop that role, run baton cluster"
            + " remove."
      })
  int roles(
      @Mixin GroupAccess access,
      @Parameters(paramLabel = "NAME") String name,
      @Parameters(paramLabel = "ROLE,...", description = "The complete list of roles.")
          String roles,
      @Option(names = "--force", description = FORCE) boolean force) {
    Map<String, String> fields = about(MachineWire.ROLES_OF, name, force);
    fields.put(MachineWire.ROLES, roles);
    return access.ask(fields, (out, answer) -> out.println(name + " now has the roles " + roles));
  }

  @Command(
      name = "accept-hardware",
      mixinStandardHelpOptions = true,
      description = {
        "Writes a machine's current CPUs, memory and GPUs to slurm.conf.",
        "Needed only after hardware is removed. Added hardware is accepted automatically."
      })
  int acceptHardware(@Mixin GroupAccess access, @Parameters(paramLabel = "NAMES") String names) {
    int worst = ExitCode.DONE;
    for (String name : HostNames.expand(spec, names)) {
      int code =
          access.ask(
              about(MachineWire.ACCEPT_HARDWARE, name, false),
              (out, answer) -> out.println(name + " is configured with its current hardware"));
      worst = Math.max(worst, code);
    }
    return worst;
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Removes machines from the cluster, the mesh and slurm.conf.",
        "They keep the munge key. If you no longer control them, run baton agent rotate munge."
      })
  int remove(
      @Mixin GroupAccess access,
      @Parameters(paramLabel = "NAMES") String names,
      @Option(
              names = "--force",
              description =
                  "Proceed even if Kubernetes may lose its data, or jobs their only controller."
                      + " With your own slurm.conf, also if the machine runs jobs.")
          boolean force) {
    int worst = ExitCode.DONE;
    boolean isRemoved = false;
    for (String name : HostNames.expand(spec, names)) {
      int code =
          access.ask(
              about(MachineWire.REMOVE, name, force),
              (out, answer) -> out.println(name + " is removed"));
      isRemoved |= code == ExitCode.DONE;
      worst = Math.max(worst, code);
    }
    if (isRemoved) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "A removed machine keeps the munge key, which allows submitting and cancelling jobs as"
              + " any user. On the machine, run: systemctl disable --now baton-agent baton"
              + " slurmd munge; rm -rf /var/lib/baton-agent /var/lib/baton"
              + " /etc/munge/munge.key /etc/rancher/k3s; reboot. If others can access it or its"
              + " disk, run: baton agent rotate munge");
      err.flush();
    }
    return worst;
  }

  @Command(
      name = "rotate",
      mixinStandardHelpOptions = true,
      description = {
        "Rotates the munge key or the mesh keys on all machines.",
        "With k3s, rotates the token that K3s agents use to join Kubernetes.",
        "No request is rejected during the rotation. baton agent status shows the progress."
      })
  int rotate(
      @Mixin GroupAccess access,
      @Parameters(paramLabel = "munge|mesh|k3s") String keys,
      @Option(
              names = "--linger",
              paramLabel = "SECONDS",
              defaultValue = "300",
              description = {
                "How long old keys remain valid after all machines use the new ones.",
                "Default: ${DEFAULT-VALUE}, the lifetime of a munge credential."
              })
          int linger,
      @Option(
              names = "--without-silent",
              description =
                  "Proceed even if machines do not respond. They get the keys when they return.")
          boolean withoutSilent) {
    Map<String, String> fields = new HashMap<>();
    fields.put(ControlField.OPERATION, MachineWire.ROTATE);
    fields.put(MachineWire.KEYS, keys);
    fields.put(MachineWire.LINGER, Integer.toString(linger));
    if (withoutSilent) {
      fields.put(MachineWire.WITHOUT_SILENT, "1");
    }
    return access.ask(
        fields, (out, answer) -> out.println("key rotation for " + keys + " has started"));
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Changes settings for all machines. Omitted settings keep their values.")
  int set(
      @Mixin GroupAccess access,
      @Option(
              names = "--conf",
              paramLabel = "site|controllers|group",
              description = {
                "Source of slurm.conf. site: you manage it. controllers: nodes fetch your file"
                    + " from the controllers. group: the agents generate it."
              })
          String source,
      @Option(
              names = "--conf-lines",
              paramLabel = "FILE",
              description = "Extra lines for the generated slurm.conf; - for none.")
          Path lines,
      @Option(
              names = "--mesh-port",
              paramLabel = "PORT",
              description = "UDP port of the mesh. PORT+1 is used too.")
          Integer port,
      @Option(
              names = "--k3s-version",
              paramLabel = "VERSION",
              description = "Run this K3s version on machines with a K3s role.")
          String k3s,
      @Option(
              names = "--k3s-follows-leader",
              paramLabel = "true|false",
              arity = "1",
              description = "Run the K3s server on the leader's machine.")
          Boolean follows,
      @Option(
              names = "--k3s-datastore-file",
              paramLabel = "FILE",
              description = "File with the K3s datastore endpoint, which may contain a password.")
          Path datastore,
      @Option(
              names = "--k3s-exclusive",
              paramLabel = "PARTITION,...",
              description = "Partitions whose nodes run jobs or pods, never both.")
          String exclusive,
      @Option(
              names = "--k3s-token-file",
              paramLabel = "FILE",
              description = "File with the K3s server token. Needed after baton restore.")
          Path token,
      @Option(names = "--force", description = FORCE) boolean force) {
    Map<String, String> fields = new HashMap<>();
    fields.put(ControlField.OPERATION, MachineWire.SET);
    put(fields, MachineWire.SOURCE, source);
    put(fields, MachineWire.SLURM_CONF, lines == null ? null : confLines(spec, text(lines)));
    put(fields, MachineWire.PORT, port);
    put(fields, MachineWire.K3S_VERSION, k3s);
    put(fields, MachineWire.K3S_FOLLOWS, follows);
    put(fields, MachineWire.K3S_DATASTORE, datastore == null ? null : text(datastore).strip());
    put(fields, MachineWire.K3S_EXCLUSIVE, exclusive);
    put(fields, MachineWire.K3S_TOKEN, token == null ? null : fileText(spec, token).strip());
    if (fields.size() == 1) {
      throw new ParameterException(spec.commandLine(), "specify at least one setting to change");
    }
    flag(fields, MachineWire.FORCE, force);
    return access.ask(fields, (out, answer) -> out.println("set"));
  }

  @Command(
      name = "set-file",
      mixinStandardHelpOptions = true,
      description = {
        "Distributes a file to all machines, beside the generated slurm.conf.",
        "The agents check it, and reload the controller and slurmd."
      })
  int setFile(
      @Mixin GroupAccess access,
      @Parameters(
              index = "0",
              paramLabel = "NAME",
              description = "topology.conf, topology.yaml or helpers.conf.")
          String name,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "FILE",
              description = "Its content; - for standard input.")
          Path file,
      @Option(names = "--remove", description = "Remove the file from all machines.")
          boolean remove) {
    if (remove == (file != null)) {
      throw new ParameterException(spec.commandLine(), "specify either FILE or --remove");
    }
    Map<String, String> fields = about(MachineWire.SET_FILE, name, false);
    if (!remove) {
      String text = file.toString().equals("-") ? inputText(spec, System.in) : fileText(spec, file);
      fields.put(
          MachineWire.BODY,
          SiteFiles.pack(text)
              .orElseThrow(() -> new ParameterException(spec.commandLine(), SiteFiles.TOO_LARGE)));
    }
    return access.ask(fields, (out, answer) -> out.println("set"));
  }

  /**
   * What to type on a machine; the shell itself writes the token, so that ps shows it to nobody.
   */
  static String howToJoin(String token) {
    return "echo " + token + " | baton agent join --token-file -";
  }

  private long seconds(String time) {
    if (!time.matches("[1-9][0-9]{0,3}[mhd]")) {
      throw new ParameterException(
          spec.commandLine(), "--for must be a time such as 30m, 24h or 7d, not " + time);
    }
    return Duration.parse((time.endsWith("d") ? "P" : "PT") + time).toSeconds();
  }

  private static Map<String, String> about(String operation, String name, boolean force) {
    Map<String, String> fields =
        new HashMap<>(Map.of(ControlField.OPERATION, operation, MachineWire.NAME, name));
    flag(fields, MachineWire.FORCE, force);
    return fields;
  }

  private static void flag(Map<String, String> fields, String name, boolean isSet) {
    put(fields, name, isSet ? "1" : null);
  }

  static void put(Map<String, String> fields, String name, Object value) {
    if (value != null) {
      fields.put(name, value.toString());
    }
  }

  private String text(Path file) {
    return file.toString().equals("-") ? "" : fileText(spec, file);
  }

  /** Refuses empty input: a failed command in a pipe must not empty a file on all machines. */
  static String inputText(CommandSpec spec, InputStream in) {
    try {
      String text = decode(in.readAllBytes());
      if (text.isBlank()) {
        throw new ParameterException(
            spec.commandLine(), "standard input is empty. To remove the file, use --remove");
      }
      return text;
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(), "standard input cannot be read: " + FailureText.of(e), e);
    }
  }

  /** Drops the byte order mark that Windows editors write. */
  private static String decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  static String fileText(CommandSpec spec, Path file) {
    try {
      return decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(), file + " cannot be read: " + FailureText.of(e), e);
    }
  }

  @Command(
      name = "munge-relay",
      hidden = true,
      description = "Relays requests to two munged during key rotation. The agent starts it.")
  int relay(@Parameters Path directory, @Parameters Path place) throws IOException {
    new MungeRelay(directory).serve(place);
    return ExitCode.DONE;
  }

  /** A secret as a field. */
  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** The text, if it fits into one request to a controller. */
  static String confLines(CommandSpec spec, String text) {
    if (text.getBytes(StandardCharsets.UTF_8).length > MAX_CONF_LINES_BYTES) {
      throw new ParameterException(
          spec.commandLine(),
          "--conf-lines exceeds 15 KiB. Put the rest into a file on every machine,"
              + " and Include it by its absolute path");
    }
    return text;
  }
}
