package baton.controller.sim;

import baton.controller.dispatch.script.ScriptRunner;
import java.util.List;
import java.util.Set;

/** Bugs on the way to the power programs. */
final class PowerPlants {
  private PowerPlants() {}

  /** After a failover, a program counts as run and is never started. */
  record ProgramLost(String program) implements Plant {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.POWER);
    }

    @Override
    public ScriptRunner programs(ScriptRunner sound, ControllerLife from) {
      return (command, environment, limit, told) -> {
        if (from.raft().term() > 1 && command.get(0).equals(program)) {
          told.accept(true);
          return () -> {};
        }
        return sound.run(command, environment, limit, told);
      };
    }
  }

  record AllNodesSuspended() implements Plant {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.POWER);
    }

    @Override
    public ScriptRunner programs(ScriptRunner sound, ControllerLife from) {
      List<String> all = List.of(PowerShape.SUSPEND, "n[1-4]");
      return (command, environment, limit, told) ->
          sound.run(
              command.get(0).equals(PowerShape.SUSPEND) ? all : command, environment, limit, told);
    }
  }
}
