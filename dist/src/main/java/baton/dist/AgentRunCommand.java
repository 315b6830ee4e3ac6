package baton.dist;

import baton.agent.AgentRefused;
import baton.agent.NodeAgent;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpEndpoint;
import baton.controller.http.HttpRoutes;
import baton.controller.model.machine.MachineCheck;
import baton.dist.console.ExitCode;
import baton.dist.console.HostPort;
import baton.dist.console.Signals;
import baton.dist.console.Version;
import baton.protocol.net.server.ListenFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code baton agent run}. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Runs this machine's agent in the foreground. The baton-agent service uses this command.",
      "Daemons that the agent started keep running when it stops."
    })
final class AgentRunCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(AgentRunCommand.class);
  private static final long RETRY_MILLIS = 10_000;

  @Spec private CommandSpec spec;
  @Mixin private AgentHost host;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8081",
      description = "Address for /healthz and /metrics; default: ${DEFAULT-VALUE}.")
  private String http;

  /** How things stand, for who waits for them: state, name and detail with tabs between. */
  static Path checksFile() {
    return HostPaths.DEBIAN.run().resolve("checks");
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    Optional<InetSocketAddress> address = HostPort.parse(spec, "--http", http);
    CountDownLatch stopped = new CountDownLatch(1);
    Signals.on("TERM", stopped::countDown);
    Signals.on("INT", stopped::countDown);
    HostFile.directory(HostPaths.DEBIAN.run(), "rwx------", null);
    try (NodeAgent agent = new NodeAgent(host.options());
        HttpEndpoint pages = address.isPresent() ? serve(address.get(), agent) : null) {
      LOG.info("the agent of Baton {} has started", Version.NUMBER);
      LOG.info("metrics endpoint: {}", pages == null ? "none" : pages.address());
      boolean hasBegun = false;
      while (true) {
        long rest;
        try {
          rest = agent.round();
          hasBegun = true;
          tell(agent);
        } catch (AgentRefused refused) {
          if (!hasBegun && !refused.mayPass()) {
            throw refused;
          }
          // jobs may run here: a person must decide
          LOG.error("{}", refused.getMessage());
          rest = RETRY_MILLIS;
        }
        if (stopped.await(rest, TimeUnit.MILLISECONDS)) {
          return ExitCode.DONE;
        }
      }
    } catch (AgentRefused refused) {
      err.println(refused.getMessage());
      err.flush();
      return ExitCode.UNSAFE;
    } catch (IOException unusable) {
      err.println("the agent cannot start: " + unusable.getMessage());
      err.flush();
      return ExitCode.FAILED;
    }
  }

  private static HttpEndpoint serve(InetSocketAddress address, NodeAgent agent) {
    try {
      return HttpEndpoint.start(
          address,
          HttpRoutes.of(
              Map.of(
                  "/healthz",
                  () -> HttpAnswer.text("ok\n"),
                  "/metrics",
                  () -> HttpAnswer.metrics(agent.metrics().text()))));
    } catch (ListenFailure taken) {
      LOG.warn("--http: {}", taken.getMessage());
      return null;
    }
  }

  private static void tell(NodeAgent agent) {
    StringBuilder text = new StringBuilder();
    for (MachineCheck check : agent.checks()) {
      text.append(check.state().name().toLowerCase(Locale.ROOT)).append('\t');
      text.append(check.name()).append('\t');
      text.append(check.detail().replace('\t', ' ').replace('\n', ' ')).append('\n');
    }
    try {
      HostFile.write(checksFile(), text.toString(), HostFile.SECRET);
    } catch (IOException full) {
      // The disk check reports it, and the rounds must go on at their usual pace.
      LOG.debug("cannot write {}: {}", checksFile(), full.getMessage());
    }
  }
}
