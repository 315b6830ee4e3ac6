package baton.dist;

import baton.agent.group.AgentIdentity;
import baton.agent.host.HostPaths;
import baton.controller.auth.plugin.Authentication;
import baton.controller.host.StartRefused;
import baton.controller.machine.MachineWire;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.membership.GroupOptions;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shared code of commands that contact controllers. */
final class GroupAccess {
  private final Set<String> warned = new HashSet<>();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--controller",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "Controllers to contact, as in --peers. The first to respond is used.")
  private List<String> controllers = List.of();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = {
        "Read the controllers' addresses from this data directory.",
        "Default: the data directory in /etc/baton/baton.yaml."
      })
  private Path data;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /**
   * Asks how the group stands, and prints that as JSON if that is wanted.
   *
   * @param people what is printed otherwise
   * @return the exit code
   */
  int report(BiConsumer<PrintWriter, Map<String, String>> people) {
    return ask(
        Map.of(ControlField.OPERATION, ControlField.STATUS), json ? GroupReport::json : people);
  }

  /**
   * Asks, and prints what comes.
   *
   * @param print what to do with the answer when it is done
   * @return the exit code
   */
  int ask(Map<String, String> fields, BiConsumer<PrintWriter, Map<String, String>> print) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try (Trust trust = Authentication.trust(slurmConf.file())) {
      Map<String, String> answer = GroupClient.ask(addresses(), fields, trust);
      String outcome = answer.getOrDefault(ControlField.OUTCOME, "");
      if (outcome.equals(ControlField.DONE)) {
        if (fields.containsValue(ControlField.STATUS)) {
          answer = withMissing(answer, trust);
        }
        print.accept(out, answer);
        String warning = answer.get(MachineWire.WARNING);
        if (warning != null && warned.add(warning)) {
          err.println("warning: " + warning);
        }
        out.flush();
        return ExitCode.DONE;
      }
      err.println(
          answer.getOrDefault(ControlField.WHY, "the controller sent an unexpected response"));
      return outcome.equals(ControlField.REFUSED) ? ExitCode.UNSAFE : ExitCode.FAILED;
    } catch (StartRefused refused) {
      refused.lines().forEach(err::println);
      return ExitCode.USAGE;
    } catch (AccessDeniedException denied) {
      err.println(
          FailureText.of(denied)
              + ". Run this as root, or as SlurmUser with --controller HOST:PORT. Other users"
              + " have no access");
      return ExitCode.FAILED;
    } catch (IOException e) {
      err.println(FailureText.of(e));
      return ExitCode.FAILED;
    } finally {
      err.flush();
    }
  }

  private static Map<String, String> withMissing(Map<String, String> status, Trust trust) {
    Map<String, String> all = new TreeMap<>(status);
    GroupClient.missing(status, trust).ifPresent(why -> all.put(GroupReport.MISSING, why));
    return all;
  }

  /** Prints what was put together from several answers. */
  void print(Consumer<PrintWriter> whole) {
    PrintWriter out = spec.commandLine().getOut();
    whole.accept(out);
    out.flush();
  }

  /** The configuration that the command was given. */
  ConfOption slurmConf() {
    return slurmConf;
  }

  boolean json() {
    return json;
  }

  /** Where controllers can be asked. */
  Collection<String> addresses() throws IOException {
    for (String controller : controllers) {
      if (!PeerAddress.isValid(controller)) {
        throw new ParameterException(
            spec.commandLine(), "--controller must be HOST:PORT, not " + controller);
      }
    }
    if (!controllers.isEmpty()) {
      return controllers;
    }
    if (data == null || !GroupOptions.isMember(data)) {
      Optional<AgentIdentity> agent = AgentIdentity.load(HostPaths.DEBIAN.state());
      if (agent.isPresent()) {
        return agent.get().controllers();
      }
    }
    if (data == null) {
      throw new ParameterException(
          spec.commandLine(), "--controller HOST:PORT or --data DIR is needed");
    }
    return GroupClient.addresses(data.toAbsolutePath());
  }
}
