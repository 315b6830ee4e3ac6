package baton.controller.monitoring;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.dispatch.Dispatcher;
import baton.controller.dispatch.jobcomp.JobCompAgent;
import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.leader.SchedulerWorker;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.JobState;
import baton.controller.query.tally.JobTotals;
import baton.controller.query.tally.Tallies;
import baton.controller.replication.Replicator;
import baton.controller.rpc.handler.RpcCounters;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.ServerCounters;
import baton.protocol.net.server.SlurmServer;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * What a controller says of itself, in Prometheus' text format. Meters read the replica's snapshot
 * and counters that exist anyhow, so between two scrapes nothing is spent on them.
 */
public final class ControllerMetrics {
  private static final String TASK = "collecting metrics for";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final List<SlurmServer> servers;
  private final BooleanSupplier isConfInForce;
  private final RpcCounters rpcs;
  private final Quarantine quarantine;
  private final Set<String> tasks = new HashSet<>();
  private final Set<MessageType> timed = EnumSet.noneOf(MessageType.class);
  private Map<JobState, Integer> jobs = Map.of();
  private Map<String, Integer> aside = Map.of();

  /**
   * @param servers a view of those that listen now
   * @param isConfInForce whether slurm.conf on this host is the configuration in force
   */
  public ControllerMetrics(
      Replicator<ClusterState, Reply, Delta> replicator,
      Dispatcher dispatcher,
      SchedulerWorker scheduler,
      List<SlurmServer> servers,
      RpcCounters rpcs,
      MemoryWatch memory,
      BooleanSupplier isConfInForce) {
    this.replicator = replicator;
    this.servers = servers;
    this.isConfInForce = isConfInForce;
    this.rpcs = rpcs;
    this.quarantine = replicator.quarantine();
    ofTheState();
    gauge("baton.leader", replicator, log -> log.isLeader() ? 1 : 0);
    gauge("baton.log.index", replicator, log -> log.stateAt().position().index());
    gauge("baton.commands.outstanding", replicator, Replicator::outstanding);
    Gauge.builder(
            "baton.log.flush",
            replicator,
            safe("log flush", log -> seconds(log.flushTime().toNanos())))
        .baseUnit("seconds")
        .register(registry);
    gauge("baton.snapshot.failures", replicator, Replicator::snapshotFailures);
    FunctionCounter.builder(
            "baton.replicas.compared", replicator, safe("comparisons", Replicator::comparisons))
        .register(registry);
    gauge("baton.slurm.conf.differs", this, all -> all.isConfInForce.getAsBoolean() ? 0 : 1);
    gauge("baton.memory.used.ratio", memory, MemoryWatch::used);
    gauge("baton.effects.under.way", dispatcher, Dispatcher::underWay);
    Gauge.builder(
            "baton.scheduler.last.plan",
            scheduler,
            safe("last plan", SchedulerWorker::lastPlanNanos))
        .baseUnit("nanoseconds")
        .register(registry);
    gauge("baton.scheduler.last.plan.seconds", scheduler, one -> seconds(one.lastPlanNanos()));
    FunctionCounter.builder(
            "baton.scheduler.plans", scheduler, safe("plans", SchedulerWorker::plans))
        .register(registry);
    FunctionCounter.builder("baton.failures", quarantine, Quarantine::total).register(registry);
    ofTheNetwork();
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
  }

  /** Adds the count of this controller's failed deliveries of job completion records. */
  public void watch(JobCompAgent agent) {
    FunctionCounter.builder("baton.jobcomp.failures", agent, JobCompAgent::failures)
        .register(registry);
  }

  /** The answer to one scrape. */
  public synchronized String text(Tallies tallies) {
    quarantine.attempt(TASK, "jobs", null, () -> countJobs(tallies));
    aside = quarantine.counts();
    for (String task : aside.keySet()) {
      if (tasks.add(task)) {
        Gauge.builder("baton.set.aside", this, all -> all.aside.getOrDefault(task, 0))
            .tag("task", task)
            .register(registry);
      }
    }
    for (MessageType type : rpcs.read().types().keySet()) {
      if (!timed.add(type)) {
        continue;
      }
      String name = type.name().toLowerCase(Locale.ROOT);
      FunctionTimer.builder(
              "baton.rpc",
              rpcs,
              counters -> count(counters, type).messages(),
              counters -> count(counters, type).micros(),
              TimeUnit.MICROSECONDS)
          .tag("type", name)
          .register(registry);
    }
    return registry.scrape();
  }

  /** Adds the meters of a part that keeps its own. */
  public void add(MeterBinder meters) {
    meters.bindTo(registry);
  }

  private static double seconds(long nanos) {
    return nanos / (double) Duration.ofSeconds(1).toNanos();
  }

  private static RpcCounters.Count count(RpcCounters counters, MessageType type) {
    return counters.read().types().getOrDefault(type, new RpcCounters.Count(0, 0));
  }

  private void countJobs(Tallies tallies) {
    Map<JobState, Integer> counted = new EnumMap<>(JobState.class);
    Failures failures = new Failures();
    for (JobTotals.Row row : tallies.jobs(replicator.state(), failures).rows()) {
      counted.merge(row.group().state(), (int) row.sum().records(), Integer::sum);
    }
    quarantine.failed(failures.all());
    jobs = counted;
  }

  private void ofTheState() {
    for (JobState state : JobState.values()) {
      Gauge.builder("baton.jobs", this, metrics -> metrics.jobs.getOrDefault(state, 0))
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    gauge("baton.nodes", replicator, log -> log.state().nodes().size());
    gauge("baton.effects.owed", replicator, log -> log.state().effects().size());
    gauge("baton.slurmdbd.queue", replicator, log -> log.state().dbdMessages().size());
    counter("baton.slurmdbd.dropped", ClusterFacts::dbdMessagesDropped);
    counter("baton.slurmdbd.refused", ClusterFacts::dbdMessagesRefused);
    gauge("baton.jobcomp.queue", replicator, log -> log.state().jobCompRecords().size());
    counter("baton.jobcomp.dropped", ClusterFacts::jobCompDropped);
    counter("baton.jobcomp.refused", ClusterFacts::jobCompRefused);
    counter("baton.commands.applied", ClusterFacts::commandsApplied);
    FunctionCounter.builder("baton.commands.failed", replicator, Replicator::failures)
        .register(registry);
    counter("baton.jobs.submitted", ClusterFacts::submitted);
    counter("baton.jobs.started", ClusterFacts::started);
    counter("baton.jobs.completed", ClusterFacts::completed);
    counter("baton.jobs.failed", ClusterFacts::failed);
    counter("baton.jobs.cancelled", ClusterFacts::cancelled);
  }

  // meters hold what they read weakly: this object lives as long as its registry
  private void ofTheNetwork() {
    gauge("baton.connections.open", this, all -> all.sum(SlurmServer::openConnections));
    Gauge.builder(
            "baton.request.in.flight",
            this,
            safe("requests", all -> all.sum(SlurmServer::bytesInFlight)))
        .baseUnit("bytes")
        .register(registry);
    for (ServerCounters.Event event : ServerCounters.Event.values()) {
      FunctionCounter.builder(
              "baton.connection.events",
              this,
              safe("connections", all -> all.sum(server -> server.counters().of(event))))
          .tag("event", event.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }

  /** One number that cannot be read is none, and costs no other. */
  private <T> ToDoubleFunction<T> safe(String what, ToDoubleFunction<T> value) {
    return subject -> {
      try {
        return value.applyAsDouble(subject);
      } catch (RuntimeException | StackOverflowError cause) {
        quarantine.failed(TASK, what, null, cause);
        return Double.NaN;
      }
    };
  }

  private double sum(ToLongFunction<SlurmServer> value) {
    return servers.stream().mapToLong(value).sum();
  }

  private <T> void gauge(String name, T subject, ToDoubleFunction<T> value) {
    Gauge.builder(name, subject, safe(name, value)).register(registry);
  }

  private void counter(String name, ToLongFunction<ClusterFacts> value) {
    FunctionCounter.builder(
            name, replicator, safe(name, log -> value.applyAsLong(log.state().facts())))
        .register(registry);
  }
}
