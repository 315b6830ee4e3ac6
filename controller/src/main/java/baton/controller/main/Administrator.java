package baton.controller.main;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.rpc.handler.Administration;
import baton.controller.scheduler.SchedulerStatistics;
import baton.controller.startup.Configurator;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.error.SlurmError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles administrative requests from Slurm's commands. Thread-safe. */
final class Administrator implements Administration {
  private static final Logger LOG = LoggerFactory.getLogger(Administrator.class);

  private final LoadedConfiguration configuration;
  private final Configurator configurator;
  private final Optional<ControllerGroup> membership;
  private final LeaderWorkers workers;
  private final Runnable reconfigured;
  private final Runnable stop;

  Administrator(
      LoadedConfiguration configuration,
      Configurator configurator,
      Optional<ControllerGroup> membership,
      LeaderWorkers workers,
      Runnable reconfigured,
      Runnable stop) {
    this.configuration = configuration;
    this.configurator = configurator;
    this.membership = membership;
    this.workers = workers;
    this.reconfigured = reconfigured;
    this.stop = stop;
  }

  @Override
  public CompletionStage<SlurmError> reconfigure() {
    return configurator.reconfigure().whenComplete((code, fault) -> reconfigured.run());
  }

  @Override
  public CompletionStage<SlurmError> takeOver() {
    return membership
        .map(ControllerGroup::takeLead)
        .orElseGet(() -> CompletableFuture.completedStage(true))
        .thenApply(leads -> leads ? SlurmError.SLURM_SUCCESS : SlurmError.ESLURM_DISABLED);
  }

  @Override
  public void doubtLaunch(Job job) {
    ClusterConfig config = configuration.config();
    long grace = (long) config.batchStartTimeoutSeconds() + config.messageTimeoutSeconds() + 1;
    LOG.warn("job {}: a node reported a failed launch", job.id());
    if (job.batchHost() != null) {
      workers.watch().askLater(job.batchHost(), Duration.ofSeconds(grace));
    }
  }

  @Override
  public void shutdown() {
    stop.run();
  }

  @Override
  public SchedulerStatistics scheduling() {
    return workers.scheduler().figures();
  }

  @Override
  public void resetScheduling() {
    workers.scheduler().resetStatistics();
  }

  @Override
  public Optional<CompletionStage<byte[]>> askLeader(byte[] question) {
    return membership.flatMap(member -> member.askLeader(question));
  }
}
