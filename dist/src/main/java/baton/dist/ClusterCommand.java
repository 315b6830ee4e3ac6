package baton.dist;

import baton.controller.replication.control.ControlField;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code baton cluster}: manages the controller group's members. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Shows and changes the group of controllers of a cluster.",
      "Run it as root or SlurmUser. It contacts any controller; the leader makes the change."
    })
final class ClusterCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "members",
      mixinStandardHelpOptions = true,
      description = "Lists the controllers: role, address, replication lag and last contact.")
  int members(@Mixin GroupAccess access) {
    return access.report(GroupReport::table);
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Allows a new controller to join within one hour. Prints a token valid for 15 minutes.",
        "On its machine, save the token in FILE and run baton controller --data DIR --join-file"
            + " FILE. munged must run there with the cluster's key. Or use --id ID"
            + " --peers with all addresses."
      })
  int add(
      @Mixin GroupAccess access,
      @Parameters(paramLabel = "ID") String id,
      @Parameters(paramLabel = "HOST:PORT", description = "Its host and peer port.")
          String address) {
    return access.ask(
        Map.of(
            ControlField.OPERATION,
            ControlField.ADD,
            ControlField.ID,
            id,
            ControlField.ADDRESS,
            address),
        (out, answer) ->
            printToken(
                out, spec.commandLine().getErr(), answer.get(ControlField.TOKEN), id, address));
  }

  /** What to do with it is said beside the token, which a script may keep. */
  static void printToken(
      PrintWriter out, PrintWriter err, String token, String id, String address) {
    out.println(token);
    out.flush();
    err.println(
        """
        Controller %s can join within one hour. On its machine, with an empty data directory:
        - run munged with the cluster's key
        - then add %s=%s to the list of peers, and start the controller
        - or put the token above into a file that others cannot read, within 15 minutes,
          and start baton controller --data DIR --join-file FILE\
        """
            .formatted(id, id, address));
    err.flush();
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Removes a running or lost controller. A running controller then exits.",
        "Refuses (exit code 4) if the remaining controllers would have no quorum.",
        "Its disk holds the certificate authority's key. Destroy the disk, or run baton cluster"
            + " rotate --authority."
      })
  int remove(@Mixin GroupAccess access, @Parameters(paramLabel = "ID") String id) {
    return access.ask(
        Map.of(ControlField.OPERATION, ControlField.REMOVE, ControlField.ID, id),
        (out, answer) -> {
          out.println(id + " is removed");
          out.flush();
          PrintWriter err = spec.commandLine().getErr();
          err.println(
              "A running job reports its end only to the controllers that it started with. If none"
                  + " of them is left, bring one back, or the job may be requeued.");
          err.println(
              "The removed controller's disk holds the munge key and the certificate authority's"
                  + " key. If others can access it, rotate the munge key, then run baton"
                  + " cluster rotate --authority");
          err.flush();
        });
  }

  @Command(
      name = "transfer",
      mixinStandardHelpOptions = true,
      description = "Transfers leadership to controller ID, or to the most up-to-date one.")
  int transfer(
      @Mixin GroupAccess access, @Parameters(paramLabel = "ID", arity = "0..1") String id) {
    Map<String, String> fields = new HashMap<>();
    fields.put(ControlField.OPERATION, ControlField.TRANSFER);
    if (id != null) {
      fields.put(ControlField.ID, id);
    }
    return access.ask(
        fields,
        (out, answer) -> out.println(answer.getOrDefault(ControlField.ID, "another") + " leads"));
  }

  @Command(
      name = "rotate",
      mixinStandardHelpOptions = true,
      description = {
        "Rotates every controller's key and certificate without downtime.",
        "With --authority it also replaces the certificate authority. This invalidates the"
            + " certificate keys on a removed controller's disk."
      })
  int rotate(
      @Mixin GroupAccess access,
      @Option(
              names = "--authority",
              description = {
                "Replace the certificate authority and re-encrypt the controllers' secrets.",
                "All controllers must be running. If interrupted, run the command again."
              })
          boolean authority) {
    return authority
        ? access.ask(
            Map.of(ControlField.OPERATION, ControlField.REPLACE_AUTHORITY),
            (out, answer) ->
                out.println(
                    "the certificate authority was replaced; the old one is no longer trusted"))
        : access.ask(
            Map.of(ControlField.OPERATION, ControlField.ROTATE),
            (out, answer) -> out.println("all controllers have new certificates"));
  }
}
