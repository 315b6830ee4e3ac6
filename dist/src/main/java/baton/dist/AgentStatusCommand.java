package baton.dist;

import baton.controller.machine.MachineWire;
import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineList;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MachineStatus;
import baton.controller.model.machine.MeshRange;
import baton.controller.replication.control.ControlField;
import baton.dist.console.Columns;
import baton.dist.console.ExitCode;
import baton.dist.console.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Mixin;
import tools.jackson.core.JsonGenerator;

/** {@code baton agent status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows each machine's last report and health, and how to fix problems.",
      "Exits with code 3 if a machine is not healthy."
    })
final class AgentStatusCommand implements Callable<Integer> {
  private static final long SILENT_MILLIS = 60_000;

  @Mixin private GroupAccess access;

  private final List<MachineStatus> machines = new ArrayList<>();
  private MachineSettings settings = MachineSettings.DEFAULT;
  private boolean more = true;

  @Override
  public Integer call() {
    while (more) {
      Map<String, String> question = new HashMap<>();
      question.put(ControlField.OPERATION, MachineWire.STATUS);
      // controllers of every version know it, and it has all that is shown
      question.put(MachineWire.FORMAT, Long.toString(MachineWire.FIRST.value()));
      if (!machines.isEmpty()) {
        Machine last = machines.getLast().machine();
        question.put(MachineWire.AFTER, last.name().value());
      }
      int code = access.ask(question, (out, answer) -> take(answer));
      if (code != ExitCode.DONE) {
        return code;
      }
    }
    access.print(access.json() ? this::json : this::table);
    return machines.stream().allMatch(AgentStatusCommand::isWell)
        ? ExitCode.DONE
        : ExitCode.DIFFERENT;
  }

  private void take(Map<String, String> answer) {
    try {
      MachineList list =
          MachineWire.list(
              answer.get(MachineWire.BODY), MachineWire.format(answer.get(MachineWire.FORMAT)));
      machines.addAll(list.machines());
      settings = list.settings();
      more = list.more();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isWell(MachineStatus machine) {
    return state(machine).equals("good") || state(machine).equals("invited");
  }

  /** In a word: how the worst of its checks stands. */
  private static String state(MachineStatus status) {
    if (status.machine().identity() == null) {
      return "invited";
    }
    if (status.heardMillisAgo() < 0 || status.heardMillisAgo() > SILENT_MILLIS) {
      return "silent";
    }
    return status.report().checks().stream()
        .map(MachineCheck::state)
        .max(CheckState::compareTo)
        .orElse(CheckState.WARNING)
        .name()
        .toLowerCase(Locale.ROOT);
  }

  private String address(Machine machine) {
    String address = MeshRange.address(settings, machine);
    return address == null ? "-" : address;
  }

  private static String heard(MachineStatus status) {
    return status.heardMillisAgo() < 0 ? "-" : status.heardMillisAgo() / 1000 + " s ago";
  }

  private static String keys(KeyChange keys) {
    return keys.generation()
        + (keys.step() == KeyStep.SETTLED
            ? ""
            : ", changing (" + keys.step().name().toLowerCase(Locale.ROOT) + ")");
  }

  private void table(PrintWriter out) {
    out.println(
        "keys of munge: "
            + keys(settings.mungeKeys())
            + "; of the mesh: "
            + keys(settings.meshKeys()));
    out.println();
    Columns table = new Columns(Ansi.AUTO, new int[6]);
    table.add("MACHINE", "ROLES", "ADDRESS", "HEARD", "STATE", "SEEN");
    for (MachineStatus status : machines) {
      Machine machine = status.machine();
      String state = state(status);
      table.add(
          Columns.plain(machine.name().value()),
          Columns.plain(machine.roles().toString()),
          Columns.plain(address(machine)),
          Columns.plain(heard(status)),
          coloured(state),
          Columns.plain(seen(status)));
    }
    table.print(out);
    advise(out);
    adviseOnRotation(out, "munge", settings.mungeKeys());
    adviseOnRotation(out, "mesh", settings.meshKeys());
  }

  private void adviseOnRotation(PrintWriter out, String name, KeyChange keys) {
    if (keys.step() != KeyStep.SETTLED
        && machines.stream().anyMatch(one -> state(one).equals("silent"))) {
      out.println(
          "A key rotation waits for silent machines. To skip them, run this (again after a"
              + " failover): baton agent rotate "
              + name
              + " --without-silent");
    }
  }

  private static Text coloured(String state) {
    String colour =
        switch (state) {
          case "good" -> "green";
          case "failed", "silent" -> "red";
          default -> "yellow";
        };
    return Ansi.AUTO.new Text("@|" + colour + " " + state + "|@");
  }

  private static String seen(MachineStatus status) {
    return String.join(
        ", ",
        status.report().checks().stream()
            .filter(check -> check.name().equals("mesh") || check.state() != CheckState.GOOD)
            .map(check -> check.name() + ": " + check.detail())
            .toList());
  }

  private void advise(PrintWriter out) {
    boolean isFirst = true;
    for (MachineStatus status : machines) {
      for (MachineCheck check : status.report().checks()) {
        if (check.state() != CheckState.GOOD && check.advice() != null) {
          out.print(isFirst ? "\n" : "");
          isFirst = false;
          out.println(status.machine().name() + ": " + check.name() + ": " + check.advice());
        }
      }
    }
  }

  private void json(PrintWriter out) {
    Json.print(
        out,
        json -> {
          json.writeStringProperty("munge_keys", keys(settings.mungeKeys()));
          json.writeStringProperty("mesh_keys", keys(settings.meshKeys()));
          Json.array(json, "machines", machines, this::write);
        });
  }

  private void write(JsonGenerator json, MachineStatus status) {
    Machine machine = status.machine();
    json.writeStringProperty("name", machine.name().value());
    json.writeStringProperty("roles", machine.roles().toString());
    json.writeStringProperty("address", address(machine));
    json.writeStringProperty("endpoint", machine.endpoint());
    json.writeNumberProperty("heard_millis_ago", status.heardMillisAgo());
    json.writeStringProperty("state", state(status));
    json.writeStringProperty("agent_version", status.report().agentVersion());
    Json.array(
        json,
        "checks",
        status.report().checks(),
        (one, check) -> {
          one.writeStringProperty("name", check.name());
          one.writeStringProperty("state", check.state().name().toLowerCase(Locale.ROOT));
          one.writeStringProperty("detail", check.detail());
          one.writeStringProperty("advice", check.advice());
        });
    json.writeArrayPropertyStart("unreachable");
    for (String name : status.report().unreachable()) {
      json.writeString(name);
    }
    json.writeEndArray();
  }
}
