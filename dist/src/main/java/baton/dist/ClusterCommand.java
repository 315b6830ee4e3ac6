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

/** {@code baton cluster}: who belongs to the group of controllers. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Shows and changes the group of controllers of a cluster.",
      "Asks any running controller, as root or SlurmUser; the leader carries it out."
    })
final class ClusterCommand implements Runnable {
  private static final String HOW_TO_JOIN =
      """
      The group lets %s in within the hour. On its machine, with an empty data directory:
      - where munge has the cluster's key: add %s=%s to the list of peers, and start the controller
      - elsewhere: put the token above into a file that others cannot read, within a quarter of an
        hour, and start baton controller --data DIR --join-file FILE\
      """;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
  }

  @Command(
      name = "members",
      mixinStandardHelpOptions = true,
      description = "Lists the controllers: role, address, how far behind, when last heard of.")
  int members(@Mixin GroupAccess access) {
    return access.report(GroupReport::table);
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Lets a new controller in within the hour, and prints a token, good for a quarter of it.",
        "On its machine: baton controller --data DIR --join-file FILE with the token in it; or,"
            + " where munge runs with the cluster's key, --id ID --peers with the addresses of all."
      })
  int add(
      @Mixin GroupAccess access,
      @Parameters(paramLabel = "ID") String id,
      @Parameters(paramLabel = "HOST:PORT", description = "Where the others reach it.")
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
    err.println(HOW_TO_JOIN.formatted(id, id, address));
    err.flush();
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Removes a controller, running or lost. Removed, it ends.",
        "Refused (exit code 4) when too few of the others answer to go on without it.",
        "Its disk holds the key of the group's authority: destroy it, or baton cluster rotate"
            + " --authority."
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
              "Its disk holds munge's key and the key of the group's authority. If others may get at"
                  + " it: change munge's key, then baton cluster rotate --authority");
          err.flush();
        });
  }

  @Command(
      name = "transfer",
      mixinStandardHelpOptions = true,
      description = "Hands the lead to another controller, or to the one that is furthest.")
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
        "Lets every controller make itself a new key and certificate, without a pause.",
        "With --authority the key that signs them is replaced, too: what a removed controller's"
            + " disk holds is worth nothing then."
      })
  int rotate(
      @Mixin GroupAccess access,
      @Option(
              names = "--authority",
              description = {
                "Replace the group's authority, and seal by its key what controllers keep secret.",
                "All controllers must run. If it was interrupted, type it again."
              })
          boolean authority) {
    return authority
        ? access.ask(
            Map.of(ControlField.OPERATION, ControlField.REPLACE_AUTHORITY),
            (out, answer) ->
                out.println("the group has another authority; the old one counts no more"))
        : access.ask(
            Map.of(ControlField.OPERATION, ControlField.ROTATE),
            (out, answer) -> out.println("all have new certificates"));
  }
}
