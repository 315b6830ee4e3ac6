package baton.controller.sim;

import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A site's PrologSlurmctld and EpilogSlurmctld: slow, failing and hanging programs. */
final class CtldScripts {
  static final List<String> PROLOGS = List.of("/sbin/prolog", "/sbin/second-prolog");
  static final List<String> EPILOGS = List.of("/sbin/epilog", "/sbin/second-epilog");

  /** The programs that slurm.conf names, and PrologEpilogTimeout. */
  record Shape(List<String> prologs, List<String> epilogs, int timeoutSeconds) {
    static final Shape NONE = new Shape(List.of(), List.of(), 0);

    static Shape of(Chance chance) {
      int prologs = chance.pick(List.of(0, 1, 1, 1, 2, 2));
      return new Shape(
          PROLOGS.subList(0, prologs),
          EPILOGS.subList(0, chance.number(prologs == 0 ? 1 : 0, 2)),
          chance.pick(List.of(0, 20, 100)));
    }

    Stream<String> lines() {
      return Stream.of(
              prologs.stream().map(program -> "PrologSlurmctld=" + program),
              epilogs.stream().map(program -> "EpilogSlurmctld=" + program),
              Stream.of("PrologEpilogTimeout=" + timeoutSeconds))
          .flatMap(lines -> lines);
    }
  }

  private final Cluster cluster;
  private final Chance chance;
  private final int failuresPerMille;

  CtldScripts(Cluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
    this.failuresPerMille = chance.pick(List.of(0, 100, 300));
    Shape shape = cluster.shape().ctldScripts();
    cluster.auditor().ctldScripts().expect(shape.prologs(), shape.epilogs());
  }

  static int variable(List<String> environment, String name) {
    return environment.stream()
        .filter(one -> one.startsWith(name + "="))
        .map(one -> Integer.parseInt(one.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  /** Runs programs on a controller's machine; {@code others} runs those that are not its own. */
  ScriptRunner runnerOf(ControllerLife life, ScriptRunner others) {
    return (command, environment, limit, told) -> {
      String program = command.get(0);
      if (!PROLOGS.contains(program) && !EPILOGS.contains(program)) {
        return others.run(command, environment, limit, told);
      }
      int id = variable(environment, "SLURM_JOB_ID");
      int restarts = variable(environment, "SLURM_JOB_RESTART_COUNT");
      String name = life.machine().name() + " " + program + " " + id + "/" + restarts;
      Consumer<Boolean> audit =
          cluster.auditor().ctldScripts().started(life.raft().term(), program, id, restarts);
      Call call = new Call(life, name, audit, told);
      call.start(limit);
      cluster.moments().programStarted(life.machine());
      if (chance.perMille(150)) {
        cluster.trouble().later(upTo(1, 10, 60), () -> meddle(JobId.of(id)));
      }
      return call;
    };
  }

  private long upTo(Integer... seconds) {
    return chance.between(0, chance.pick(List.of(seconds)) * Timeline.SECOND);
  }

  /** Chance alone hardly meets the time in which a program runs. */
  private void meddle(JobId id) {
    Job job = cluster.auditor().newest().jobs().get(id).orElse(null);
    if (job != null && JobLifecycle.isActive(job) && cluster.shape().tiers().preempts()) {
      cluster.users().suspendForAWhile(job);
    } else if (chance.perMille(700)) {
      cluster.users().requeue(id.value());
    } else {
      cluster.users().cancel(id.value());
    }
  }

  /** One run of a program. A paused or deposed controller hears of its end late. */
  private final class Call implements ScriptRunner.Script {
    private final ControllerLife parent;
    private final String name;
    private final Consumer<Boolean> audit;
    private final Consumer<Boolean> told;
    private boolean over;

    Call(ControllerLife parent, String name, Consumer<Boolean> audit, Consumer<Boolean> told) {
      this.parent = parent;
      this.name = name;
      this.audit = audit;
      this.told = told;
    }

    void start(Duration limit) {
      cluster.trace().say(name, "starts");
      boolean healed = cluster.trouble().isOver();
      long lasts = healed ? upTo(1, 15) : upTo(1, 1, 15, 40, 150);
      boolean fails = !healed && chance.perMille(failuresPerMille);
      if (limit != null && limit.toNanos() < lasts) {
        parent.after(limit, () -> end("times out", false));
      } else {
        parent.after(lasts, () -> end(fails ? "fails" : "succeeds", !fails));
      }
    }

    private void end(String how, boolean well) {
      if (!over) {
        over = true;
        cluster.trace().say(name, how);
        audit.accept(well);
        told.accept(well);
      }
    }

    /** A process that waits for a file server dies only when that answers. */
    @Override
    public void kill() {
      if (!over) {
        over = true;
        cluster.trace().say(name, "is killed");
        parent.after(upTo(0, 1, 60), () -> told.accept(false));
      }
    }
  }
}
