package baton.dist;

import baton.agent.AgentOptions;
import baton.agent.ClusterJoin;
import baton.agent.group.AgentIdentity;
import baton.controller.machine.MachineToken;
import baton.controller.replication.group.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton agent join}. */
@Command(
    name = "join",
    mixinStandardHelpOptions = true,
    description = {
      "Joins this machine to the cluster, using the token from 'baton agent add'.",
      "Returns when all checks pass: mesh, munge key, slurm.conf, slurmd."
    })
final class AgentJoinCommand implements Callable<Integer> {
  private static final int LONGEST_TOKEN = 16 << 10;

  @Spec private CommandSpec spec;
  @Mixin private AgentHost host;

  @ArgGroup(multiplicity = "1")
  private Source source;

  @Option(
      names = "--anew",
      description = "Discard the identity on this disk, for example after cloning it.")
  private boolean anew;

  /** Where the token comes from. */
  private static final class Source {
    @Option(
        names = "--token",
        paramLabel = "TOKEN",
        description = {
          "The single-use token. Other users can see it in the process list, so prefer"
              + " --token-file."
        })
    private String token;

    @Option(
        names = "--token-file",
        paramLabel = "FILE",
        description = "Read the token from a file; - for standard input.")
    private Path file;
  }

  @Override
  public Integer call() throws InterruptedException {
    AgentOptions options = host.options();
    MachineToken token =
        MachineToken.parse(text())
            .orElseThrow(() ->
                new ParameterException(
                    spec.commandLine(),
                    "the token is invalid: copy the whole token from 'baton agent add'"));
    return host.run(say -> {
      AgentIdentity identity = new ClusterJoin(options, say).join(token, anew);
      host.rememberEndpoint();
      say.accept(identity.name() + " belongs to the cluster");
      return host.startAgent(options, say);
    });
  }

  private String text() {
    if (source.token != null) {
      return source.token;
    }
    try (InputStream in =
        source.file.toString().equals("-") ? System.in : Files.newInputStream(source.file)) {
      return new String(in.readNBytes(LONGEST_TOKEN), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(),
          "--token-file: " + source.file + " cannot be read: " + FailureText.of(e),
          e);
    }
  }
}
