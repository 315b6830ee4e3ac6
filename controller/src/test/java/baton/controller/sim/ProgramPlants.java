package baton.controller.sim;

import baton.controller.dispatch.script.ScriptRunner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Bugs on the way to the site's programs. */
final class ProgramPlants {
  private ProgramPlants() {}

  /** After a failover, a program counts as run and is never started. */
  record ProgramLost(Feature feature, String program) implements Plant {
    @Override
    public Set<Feature> needs() {
      return Set.of(feature);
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

  /** A controller starts a job's prolog once. Later runs count as prepared. */
  record PrologNotRepeated() implements Plant {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.CTLD_SCRIPTS);
    }

    @Override
    public ScriptRunner programs(ScriptRunner sound, ControllerLife from) {
      Set<Integer> prepared = new HashSet<>();
      return (command, environment, limit, told) -> {
        if (command.get(0).equals(CtldScripts.PROLOGS.get(0))
            && !prepared.add(CtldScripts.variable(environment, "SLURM_JOB_ID"))) {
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
