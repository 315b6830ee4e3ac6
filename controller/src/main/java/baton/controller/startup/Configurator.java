package baton.controller.startup;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.SetMachines;
import baton.controller.conf.KnownMembers;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.Ownership;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.report.ConfDifference;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.partition.MissingInUse;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies slurm.conf at startup and on request.
 *
 * <p>A start is when nobody led before: who leads first after it takes its own slurm.conf over, as
 * slurmctld does at its start. Who only takes the lead over from another leaves in force what is,
 * for a failover is not a restart. When another member puts a new configuration in force, the files
 * here are read again. Thread-safe; work is done on the background thread.
 */
public final class Configurator implements StateFollower<ClusterState, Delta> {
  private static final Logger LOG = LoggerFactory.getLogger(Configurator.class);
  private static final Duration COMMIT_WITHIN = Duration.ofMinutes(1);
  private static final long TRY_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int RELOADS = 30;
  private static final long RELOAD_SECONDS = 2;

  private final LoadedConfiguration configuration;
  private final boolean standby;
  private final boolean alone;
  private final boolean versionAssumed;
  private final ForeignControllers foreignControllers;
  private final ReplicatorLog log;
  private final ExecutorService background;
  private final FormatAdoption formats;
  private final NodeTargets targets;
  private volatile NodeChannel channel;
  private volatile boolean inForce;
  private volatile boolean othersLed;

  private volatile Optional<String> rival = Optional.empty();

  /** reconfig_on_restart waits for the channel; for the background thread. */
  private boolean owesReconfigure;

  /** What the log has named last; for the background thread. */
  private String warned = "";

  /** The last comparison: other controllers ask each second, and a large one takes its time. */
  private volatile Compared compared;

  private record Compared(ClusterConfig inForce, ClusterConfig here, String difference) {}

  /** The configuration is on its way into the log; guarded by this. */
  private boolean committing;

  /** Until then a start that could not be committed is not tried again; guarded by this. */
  private long againAt = System.nanoTime();

  /**
   * How this controller was started.
   *
   * @param standby whether a cluster that has no configuration yet is slurmctld's
   * @param alone whether there is no other controller, whose slurm.conf could be a later one
   * @param versionAssumed as in {@link ControllerOptions#versionAssumed()}
   */
  public record StartMode(boolean standby, boolean alone, boolean versionAssumed) {}

  /**
   * @param foreignControllers are looked for before the cluster is run from here
   */
  public Configurator(
      LoadedConfiguration configuration,
      StartMode mode,
      ForeignControllers foreignControllers,
      ReplicatorLog log,
      FormatAdoption formats,
      NodeTargets targets,
      ExecutorService background) {
    this.configuration = configuration;
    this.standby = mode.standby();
    this.alone = mode.alone();
    this.versionAssumed = mode.versionAssumed();
    this.foreignControllers = foreignControllers;
    this.log = log;
    this.formats = formats;
    this.targets = targets;
    this.background = background;
  }

  /** Nodes can be told of a reconfiguration from now on. */
  public void tellThrough(NodeChannel nodes) {
    channel = nodes;
    background.execute(this::tellNodesOfStart);
  }

  /** Whether the state has a configuration to serve with. */
  public boolean isInForce() {
    boolean others = othersLed || !log.leads();
    return inForce || (others && log.state().facts().bootTime() != null);
  }

  /**
   * Another member leads: what it has put in force stays so when this one leads. Blocks while it
   * looks for a {@link #rival}. That leader may be about to exit for one, and its successor would
   * launch jobs from an outdated state without looking.
   */
  public void otherLeads() throws InterruptedException {
    othersLed = true;
    background.execute(() -> reloadAsOthersDid(RELOADS));
    if (log.state().facts().ownership().runs()) {
      // a handback may have begun meanwhile
      foreignControllers
          .whileRunning()
          .filter(_ -> log.state().facts().ownership().runs())
          .ifPresent(found -> rival = Optional.of(found));
    }
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {}

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    // The leader too: whoever answers scontrol reconfigure applies it, and that may be a follower.
    if (deltas.stream().anyMatch(Delta::config)) {
      background.execute(() -> reloadAsOthersDid(RELOADS));
    }
  }

  /** Whether slurm.conf is here as it is in force; nodes that came by themselves are not in it. */
  public boolean isInForceHere() {
    return KnownMembers.areSame(DynamicNodes.without(log.state().config()), configuration.config());
  }

  /** Where slurm.conf here differs from what is in force; empty if it does not. */
  @SuppressWarnings("ReferenceEquality") // both are replaced, never changed
  public String difference() {
    ClusterConfig inForce = log.state().config();
    ClusterConfig here = configuration.config();
    Compared last = compared;
    if (last == null || last.inForce() != inForce || last.here() != here) {
      ClusterConfig known = DynamicNodes.without(inForce);
      String difference = KnownMembers.areSame(known, here) ? "" : ConfDifference.of(known, here);
      last = new Compared(inForce, here, difference);
      compared = last;
    }
    return last.difference();
  }

  /** The files may come to this host a little later than to the other. */
  private void reloadAsOthersDid(int tries) {
    if (isInForceHere()) {
      return;
    }
    try {
      readFiles();
      if (isInForceHere()) {
        return;
      }
      if (tries > 0) {
        CompletableFuture.delayedExecutor(RELOAD_SECONDS, TimeUnit.SECONDS, background)
            .execute(() -> reloadAsOthersDid(tries - 1));
      } else if (!difference().equals(warned)) {
        warned = difference();
        LOG.warn(
            "slurm.conf on this host does not match the configuration that another"
                + " controller applied. It differs in: {}. Copy the correct file to this host",
            difference());
      }
    } catch (StartRefused e) {
      LOG.error("slurm.conf on this host was not applied: {}", e.getMessage());
    }
  }

  /**
   * A host that joins may have an older Slurm installed, or none. Its release is part of what it
   * applies, so a start or reconfiguration here would take the whole cluster back to that release.
   */
  private boolean assumesOlderRelease() {
    // in standby, the group's release may itself be assumed, and slurmctld's is still to come
    return versionAssumed
        && log.state().facts().ownership().runs()
        && configuration.conf().release().compareTo(EmulatedRelease.of(log.state().config())) < 0;
  }

  private void readFiles() throws StartRefused {
    if (assumesOlderRelease()) {
      Release release = EmulatedRelease.of(log.state().config());
      LOG.info("the cluster emulates Slurm {}: this controller will too", release);
      configuration.emulate(release + ".0");
    }
    configuration.reload();
  }

  /** False if the files here cannot be read as the cluster's release. */
  private boolean adoptRelease() {
    try {
      if (assumesOlderRelease()) {
        readFiles();
      }
      return true;
    } catch (StartRefused e) {
      LOG.error("slurm.conf on this host was not applied: {}", e.getMessage());
      return false;
    }
  }

  @Override
  public void leading(long term) {
    look();
  }

  /** Puts the configuration in force if it is for this member to do so now. */
  public synchronized void look() {
    if (!log.leads() || inForce || committing || System.nanoTime() - againAt < 0) {
      return;
    }
    if (othersLed && log.state().facts().bootTime() != null) {
      inForce = true;
      if (!isInForceHere()) {
        LOG.warn(
            "slurm.conf on this host does not match the active configuration. It differs"
                + " in: {}. Copy the correct file to this host, or run scontrol reconfigure to"
                + " apply this one",
            difference());
      }
      return;
    }
    committing = true;
    background.execute(this::start);
  }

  /** Why the cluster is not run from here: another controller does. Empty if there is none. */
  public Optional<String> rival() {
    return rival;
  }

  private void start() {
    ClusterState state = log.state();
    boolean begins = state.facts().bootTime() == null;
    if (begins ? !standby : state.facts().ownership().runs()) {
      try {
        rival = foreignControllers.beforeStart();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        return;
      }
      if (rival.isPresent()) {
        return; // and it stays so: the controller ends
      }
    }
    formats.adopt();
    boolean committed = (!standby || !begins || standBy()) && commitStart();
    synchronized (this) {
      committing = false;
      // should the lead have been lost meanwhile, its successor does it
      inForce = committed;
      againAt = System.nanoTime() + (committed ? 0 : TRY_AGAIN_NANOS);
    }
    owesReconfigure = committed && reconfiguresOnRestart(log.state());
    tellNodesOfStart();
  }

  /** Files that the start has refused must not reach the nodes. */
  private boolean reconfiguresOnRestart(ClusterState state) {
    return SlurmctldParameters.RECONFIG_ON_RESTART.in(state.config())
        && Behaviour.KNOWS_RECONFIG_ON_RESTART.in(EmulatedRelease.of(state.config()))
        && state.facts().ownership().runs()
        && isInForceHere();
  }

  private void tellNodesOfStart() {
    if (owesReconfigure && channel != null) {
      owesReconfigure = false;
      tellNodes(log.state().machines().settings().source() == ConfSource.GROUP);
    }
  }

  /** Reloads slurm.conf for {@code scontrol reconfigure}. */
  public CompletionStage<SlurmError> reconfigure() {
    return reconfigure(false);
  }

  /** Reloads slurm.conf for SIGHUP, which agents send after they have written the file. */
  public CompletionStage<SlurmError> reload() {
    ClusterState state = log.state();
    return reconfigure(
        state.machines().settings().source() == ConfSource.GROUP
            && state.facts().format().atLeast(Format.V5));
  }

  private CompletionStage<SlurmError> reconfigure(boolean byAgent) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            String digest = configuration.digest();
            // Read first: if the agent replaces the file meanwhile, the older stamp is refused.
            String stamp = configuration.stamp();
            Runnable rollback = configuration.checkpoint();
            readFiles();
            Result result =
                attempt(fromFiles(false).toBuilder().byAgent(byAgent).stamp(stamp).build(), true);
            if (result != Result.APPLIED) {
              // Nodes and clients must not be served a refused file. If a command in doubt commits
              // after all, the agent reloads again.
              if (result == Result.REFUSED
                  || log.state().machines().settings().source() == ConfSource.GROUP) {
                rollback.run();
              }
              return SlurmError.SLURM_ERROR;
            }
            recordForAgents(digest);
            tellNodes(byAgent);
            return SlurmError.SLURM_SUCCESS;
          } catch (StartRefused e) {
            LOG.error("slurm.conf was not applied: {}", e.getMessage());
            return SlurmError.SLURM_ERROR;
          }
        },
        background);
  }

  /** The leader's agent reloads until this is the digest of its own file. */
  private void recordForAgents(String digest) {
    if (log.state().machines().settings().source() == ConfSource.GROUP) {
      commit(SetMachines.builder().time(log.now()).confInForce(digest).build(), true);
    }
  }

  private boolean standBy() {
    return commit(
        ChangeOwnership.builder().time(log.now()).ownership(Ownership.STANDBY).build(), false);
  }

  /**
   * Where agents write slurm.conf, one that was off for a while has an old one here, without nodes
   * that came since: their jobs would end. What was in force stays so until the agent has written.
   * Elsewhere the state tells whether this slurm.conf may count (ClusterRule.STARTS_END_NO_JOBS).
   */
  private boolean commitStart() {
    ClusterState state = log.state();
    MachineSettings machines = state.machines().settings();
    boolean isOld =
        machines.source() == ConfSource.GROUP
            && machines.confInForce() != null
            && !machines.confInForce().equals(configuration.digest());
    if (isOld) {
      LOG.warn(
          "slurm.conf on this host does not match the active configuration and was not"
              + " applied");
    }
    boolean keepsActive = !adoptRelease() || isOld;
    boolean committed =
        keepsActive
            ? commit(configure(state.config(), state.facts().confDigest(), true), false)
            : commit(fromFiles(true), false);
    if (committed && !isInForceHere()) {
      if (!keepsActive) {
        LOG.warn("{}", whyNotTaken());
      }
      background.execute(() -> reloadAsOthersDid(RELOADS));
    }
    return committed;
  }

  /** The start has left in force what was: for an administrator, who may know better. */
  private String whyNotTaken() {
    MissingInUse missing = MissingInUse.of(log.state(), configuration.config());
    String why =
        missing.isEmpty()
            ? "a newer version has already replaced it"
            : "jobs use nodes or partitions that it lacks (" + missing + ")";
    return configuration.conf().file()
        + " was not applied at startup: "
        + why
        + ". The active configuration is unchanged. If this file is correct, run"
        + " scontrol reconfigure to apply it"
        + (missing.partitions().isEmpty() ? "" : ". These jobs then lose the missing partitions")
        + (missing.nodes().isEmpty()
            ? ""
            : ". First let the jobs on the missing nodes finish, or set those nodes DOWN to end them");
  }

  private Configure configure(ClusterConfig config, String digest, boolean start) {
    return Configure.builder()
        .time(log.now())
        .config(config)
        .start(start)
        .digest(digest)
        .alone(alone)
        .build();
  }

  private Configure fromFiles(boolean start) {
    ClusterConfig config =
        KnownMembers.fitted(KnownMembers.complete(configuration.config(), log.state()));
    return configure(config, configuration.conf().digest(), start);
  }

  private boolean commit(Command command, boolean anyLeader) {
    return attempt(command, anyLeader) == Result.APPLIED;
  }

  private enum Result {
    APPLIED,
    REFUSED,
    IN_DOUBT
  }

  private Result attempt(Command command, boolean anyLeader) {
    CompletionStage<CommitOutcome<Reply>> submitted =
        anyLeader
            ? log.propose(command, configuration.conf().messageTimeout())
            : log.submit(command);
    try {
      CommitOutcome<Reply> outcome =
          submitted.toCompletableFuture().get(COMMIT_WITHIN.toSeconds(), TimeUnit.SECONDS);
      if (outcome.equals(CommitOutcome.refused(CommitOutcome.Refusal.TOO_LARGE))) {
        LOG.error(
            "slurm.conf cannot be applied: it exceeds 16 MiB with each partition's node"
                + " list expanded. Define fewer or smaller partitions");
        return Result.REFUSED;
      }
      if (outcome instanceof CommitOutcome.Committed<Reply> committed
          && committed.reply() instanceof Reply.Rejected rejected
          && command instanceof Configure configure
          && !configure.start()) {
        LOG.error(
            "slurm.conf was not applied: {}",
            Objects.requireNonNullElse(rejected.text(), rejected.error()));
        return Result.REFUSED;
      }
      return outcome instanceof CommitOutcome.Committed<Reply> ? Result.APPLIED : Result.IN_DOUBT;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Result.IN_DOUBT;
    } catch (ExecutionException | TimeoutException e) {
      LOG.error("the commit of {} failed or timed out", command.getClass().getSimpleName(), e);
      return Result.IN_DOUBT;
    }
  }

  /** Lets every slurmd read its configuration again, or sends it to those that have no files. */
  private void tellNodes(boolean byAgent) {
    ClusterState state = log.state();
    boolean configless = SlurmctldParameters.ENABLE_CONFIGLESS.in(state.config());
    Map<Release, List<NodeTarget>> byRelease = new EnumMap<>(Release.class);
    for (Node node : state.nodes().values()) {
      if (!node.registration().isEmpty() && !(byAgent && isLeftToItsAgent(state, node))) {
        targets
            .target(state, node.name())
            .ifPresent(target ->
                byRelease
                    .computeIfAbsent(target.release(), release -> new ArrayList<>())
                    .add(target));
      }
    }
    byRelease.forEach((release, nodes) ->
        channel.sendToAll(
            nodes,
            configless
                ? new Message(
                    MessageType.REQUEST_RECONFIGURE_WITH_CONFIG, configuration.files(release, true))
                : Message.empty(MessageType.REQUEST_RECONFIGURE),
            (node, outcome) -> LOG.debug("reconfigure of {}: {}", node.name(), outcome)));
  }

  /**
   * A reload ends a slurmd that lacks a GPU, and can abandon a prolog. The agent checks both first.
   */
  private static boolean isLeftToItsAgent(ClusterState state, Node node) {
    String name = node.name().value();
    return MachineName.isLegal(name)
        && state.machines().get(MachineName.of(name)).filter(Machines::isMember).isPresent();
  }
}
