package baton.controller.sim;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobStart;
import baton.controller.command.SignalJob;
import baton.controller.command.StepCompleted;
import baton.controller.command.SubmitJob;
import baton.controller.journal.CommandCodec;
import baton.controller.leader.SchedulerWorker.Planner;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.StepKey;
import baton.controller.model.StepRequest;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.rules.job.HetGroups;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Bugs in what commands do to the state. */
final class ApplyPlants {
  private static final long COMPLETING = 0x8000;

  private ApplyPlants() {}

  /** Applies commands as production does, with something before, instead or after. */
  abstract static class Wrapped implements Plant {
    @Override
    public ReplicatedState<ClusterState, Reply, Delta> replicated(
        ReplicatedState<ClusterState, Reply, Delta> sound, TimeSource clock) {
      return new WrappedState(sound) {
        @Override
        public Applied<ClusterState, Reply, Delta> apply(ClusterState state, byte[] command) {
          return Wrapped.this.apply(sound, clock, state, CommandCodec.decode(command));
        }
      };
    }

    abstract Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command);
  }

  private static Applied<ClusterState, Reply, Delta> apply(
      ReplicatedState<ClusterState, Reply, Delta> sound, ClusterState state, Command command) {
    return sound.apply(state, CommandCodec.encode(command, state));
  }

  /** One command, and then another that nobody has submitted. */
  private static Applied<ClusterState, Reply, Delta> then(
      ReplicatedState<ClusterState, Reply, Delta> sound,
      Applied<ClusterState, Reply, Delta> first,
      Command next) {
    Applied<ClusterState, Reply, Delta> second = apply(sound, first.next(), next);
    return new Applied<>(
        second.next(), first.reply(), join(first.delta(), second.delta()), first.blobs());
  }

  private static Delta join(Delta one, Delta other) {
    return new Delta(
        union(one.jobs(), other.jobs()),
        union(one.nodes(), other.nodes()),
        union(one.partitions(), other.partitions()),
        union(one.effects(), other.effects()),
        union(one.steps(), other.steps()),
        union(one.crontabs(), other.crontabs()),
        union(one.reservations(), other.reservations()),
        union(one.triggers(), other.triggers()),
        union(one.dbdMessages(), other.dbdMessages()),
        union(one.jobCompRecords(), other.jobCompRecords()),
        union(one.touchedNodes(), other.touchedNodes()),
        List.copyOf(union(Set.copyOf(one.finalRecords()), Set.copyOf(other.finalRecords()))),
        one.config() || other.config(),
        one.accounting() || other.accounting(),
        one.usages() || other.usages(),
        one.machines() || other.machines(),
        one.facts() || other.facts());
  }

  private static <T> java.util.Set<T> union(java.util.Set<T> one, java.util.Set<T> other) {
    java.util.Set<T> all = new java.util.LinkedHashSet<>(one);
    all.addAll(other);
    return all;
  }

  private static ClusterState with(
      ClusterState state, ClusterFacts facts, SortedTable<JobId, Job> jobs) {
    return state.toBuilder().facts(facts).jobs(jobs).build();
  }

  static final class ReadsClock extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      return command instanceof SubmitJob submit
          ? ApplyPlants.apply(
              sound,
              state,
              submit.toBuilder().time(clock.now().truncatedTo(ChronoUnit.SECONDS)).build())
          : ApplyPlants.apply(sound, state, command);
    }
  }

  /** The plan is made of an old state, and whatever has changed since is not looked at. */
  static final class PlanNotValidated extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      if (!(command instanceof ApplyPlan plan) || plan.starts().isEmpty()) {
        return ApplyPlants.apply(sound, state, command);
      }
      List<JobStart> starts = new ArrayList<>();
      for (JobStart start : plan.starts()) {
        Job job = state.jobs().get(start.jobId()).orElse(null);
        starts.add(job == null ? start : start.toBuilder().version(job.version()).build());
      }
      // nobody holds anything while it is applied
      SortedTable<JobId, Job> free = state.jobs();
      for (Job job : state.jobs().values()) {
        free = free.with(job.id(), job.toBuilder().allocation(List.of()).build());
      }
      Applied<ClusterState, Reply, Delta> applied =
          ApplyPlants.apply(
              sound, with(state, state.facts(), free), plan.toBuilder().starts(starts).build());
      SortedTable<JobId, Job> held = applied.next().jobs();
      for (Job job : state.jobs().values()) {
        Job now = held.get(job.id()).orElse(null);
        if (now != null && !job.allocation().isEmpty() && now.allocation().isEmpty()) {
          held = held.with(job.id(), now.toBuilder().allocation(job.allocation()).build());
        }
      }
      return new Applied<>(
          with(applied.next(), applied.next().facts(), held),
          applied.reply(),
          applied.delta(),
          applied.blobs());
    }

    @Override
    public Planner planner(Planner sound) {
      ClusterState[] old = new ClusterState[1];
      return (snapshot, now, budget) -> {
        ClusterState seen = old[0] == null ? snapshot : old[0];
        old[0] = snapshot;
        return sound.plan(seen.nodes().isEmpty() ? snapshot : seen, now, budget);
      };
    }
  }

  static final class CompletionAppliedTwice extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      Applied<ClusterState, Reply, Delta> applied = ApplyPlants.apply(sound, state, command);
      if (!(command instanceof BatchScriptCompleted completed)) {
        return applied;
      }
      // it is counted for the next job of the same node too
      for (Job job : applied.next().jobs().values()) {
        if (job.state() == JobState.RUNNING && completed.node().equals(job.batchHost())) {
          return then(sound, applied, completed.toBuilder().jobId(job.id()).build());
        }
      }
      return applied;
    }
  }

  static final class JobIdReused extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      Applied<ClusterState, Reply, Delta> applied = ApplyPlants.apply(sound, state, command);
      if (!(command instanceof Configure configure) || !configure.start()) {
        return applied;
      }
      ClusterState next = applied.next();
      ClusterFacts facts =
          next.facts().toBuilder().nextJobId(JobId.of(next.jobs().size() + 1L)).build();
      return new Applied<>(
          with(next, facts, next.jobs()), applied.reply(), applied.delta(), applied.blobs());
    }
  }

  static final class EpilogNotAwaited extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      Applied<ClusterState, Reply, Delta> applied = ApplyPlants.apply(sound, state, command);
      for (JobId id : List.copyOf(new java.util.TreeSet<>(applied.delta().jobs()))) {
        Job job = applied.next().jobs().get(id).orElse(null);
        if (job != null && (job.stateFlags() & COMPLETING) != 0) {
          for (NodeName node : job.completingNodes()) {
            applied =
                then(
                    sound,
                    applied,
                    EpilogCompleted.builder().time(command.time()).jobId(id).node(node).build());
          }
        }
      }
      return applied;
    }
  }

  /** Only the leader of a heterogeneous job waits for its nodes. */
  static final class ComponentsNotAwaited extends Wrapped {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.HET, Feature.POWER);
    }

    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      return withFollowers(
          ApplyPlants.apply(sound, state, command),
          job -> job.toBuilder().stateFlags(job.stateFlags() & ~JobFlag.CONFIGURING.bit()).build());
    }
  }

  /** The end of a script is the end of its own component alone. */
  static final class ComponentsLeftRunning extends Wrapped {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.HET);
    }

    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      Applied<ClusterState, Reply, Delta> applied = ApplyPlants.apply(sound, state, command);
      return command instanceof BatchScriptCompleted
          ? withFollowers(applied, job -> state.jobs().require(job.id()))
          : applied;
    }
  }

  /** Replaces the components that a command has changed, except for leaders. */
  private static Applied<ClusterState, Reply, Delta> withFollowers(
      Applied<ClusterState, Reply, Delta> applied, UnaryOperator<Job> replacement) {
    ClusterState next = applied.next();
    for (Job job : applied.next().jobs().values()) {
      if (HetGroups.isFollower(job) && applied.delta().jobs().contains(job.id())) {
        next = next.with(replacement.apply(job));
      }
    }
    return new Applied<>(next, applied.reply(), applied.delta(), applied.blobs());
  }

  /** A bug about steps. */
  abstract static class OfSteps extends Wrapped {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.STEPS);
    }
  }

  /** A new step may get any CPUs of its job. */
  static final class StepCpusNotCounted extends OfSteps {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      if (!(command instanceof CreateStep create)) {
        return ApplyPlants.apply(sound, state, command);
      }
      StepRequest asked = create.request().toBuilder().flags(StepFlag.OVERLAP.bit()).build();
      return ApplyPlants.apply(sound, state, create.toBuilder().request(asked).build());
    }
  }

  /** The end of a step on one node ends it on all. */
  static final class StepEndsWithOneNode extends OfSteps {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      if (!(command instanceof StepCompleted end)) {
        return ApplyPlants.apply(sound, state, command);
      }
      int nodes =
          state
              .steps()
              .get(StepKey.of(end.jobId(), end.stepId()))
              .map(step -> step.shares().size())
              .orElse(1);
      return ApplyPlants.apply(
          sound, state, end.toBuilder().firstNode(0).lastNode(nodes - 1L).build());
    }
  }

  /** A signal for one step goes to all steps of its job. */
  static final class AllStepsSignalled extends OfSteps {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      return ApplyPlants.apply(
          sound,
          state,
          command instanceof SignalJob signal && signal.stepId() != NoVal.NO_VAL
              ? signal.toBuilder().flags(KillFlag.FULL_JOB.bit()).build()
              : command);
    }
  }

  /** Who asks for devices gets the first ones, whoever has them. */
  static final class DevicesGivenTwice extends Wrapped {
    @Override
    Applied<ClusterState, Reply, Delta> apply(
        ReplicatedState<ClusterState, Reply, Delta> sound,
        TimeSource clock,
        ClusterState state,
        Command command) {
      Applied<ClusterState, Reply, Delta> applied = ApplyPlants.apply(sound, state, command);
      if (!(command instanceof ApplyPlan plan)) {
        return applied;
      }
      SortedTable<JobId, Job> jobs = applied.next().jobs();
      for (JobStart start : plan.starts()) {
        Job job = jobs.get(start.jobId()).orElse(null);
        if (job != null && !job.allocation().isEmpty()) {
          jobs = jobs.with(job.id(), withFirst(job));
        }
      }
      return new Applied<>(
          with(applied.next(), applied.next().facts(), jobs),
          applied.reply(),
          applied.delta(),
          applied.blobs());
    }

    private static Job withFirst(Job job) {
      Allocation held = job.allocation().get(0);
      List<NodeAllocation> nodes = new ArrayList<>();
      for (NodeAllocation share : held.nodes()) {
        List<HeldGres> gres =
            share.gres().stream()
                .map(one -> one.toBuilder().devices(first(one.devices())).build())
                .toList();
        nodes.add(share.toBuilder().gres(gres).build());
      }
      return job.toBuilder().allocation(List.of(held.toBuilder().nodes(nodes).build())).build();
    }

    private static BitString first(BitString devices) {
      BitSet first = new BitSet();
      first.set(0, devices.cardinality());
      return BitString.of(devices.size(), first);
    }
  }
}
