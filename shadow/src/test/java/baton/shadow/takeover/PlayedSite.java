package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.access.StoppedController;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.conf.SlurmConf;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.model.Allocation;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.job.LaunchState;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import baton.shadow.running.RunningController.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Both sides of a move on one directory: what a real slurmctld saved, a slurmctld that runs while
 * the file {@code running} is there, and a controller with a log of its own. Nothing listens.
 */
final class PlayedSite implements AutoCloseable {
  private static final Release RELEASE = Release.V24_11;
  private static final Path FIXTURES = Path.of("../importer/src/test/state");
  private static final String PLACE = "ctl:6817";

  final Path state;
  final StoppedController controllers;
  final List<String> steps = new ArrayList<>();

  /** Told each step when it is done. */
  Consumer<String> heard = step -> {};

  /** How the controllers' state looks to the move. */
  UnaryOperator<ClusterState> view = state -> state;

  /** Whether SlurmctldHost cannot be looked up. */
  boolean dnsIsDown;

  boolean backupResolves = true;

  /** What the controllers cannot read any more. */
  Set<BlobId> damaged = Set.of();

  /** What starts and stops slurmctld. */
  String start;

  String stop;

  /** Whether slurm.conf names another StateSaveLocation since slurmctld was started. */
  boolean savesElsewhere;

  /** The id that slurmctld would give next. */
  JobId nextJobId = JobId.of(1_000_000);

  /** Whether a second slurmctld waits for the end of the first. */
  boolean hasBackup;

  /** Where a controller listens and does not answer. */
  List<String> hanging = List.of();

  /** What comes of a question to it. */
  SendFailure.Reason hangsWith = SendFailure.Reason.TIMEOUT;

  /** What slurmctld shows of its nodes. */
  List<NodeInfo> nodes = List.of();

  /** What sdiag would show. */
  Supplier<Optional<SchedulingStatistics>> statistics = Optional::empty;

  /** The reservations that slurmctld lists; empty if it does not answer. */
  Optional<List<String>> reservations = Optional.empty();

  private final Path running;
  private final SlurmConf conf;

  PlayedSite(Path directory) throws Exception {
    this(directory, UnaryOperator.identity());
  }

  /**
   * @param edit makes the site's slurm.conf of the one that the state was saved with
   */
  PlayedSite(Path directory, UnaryOperator<String> edit) throws Exception {
    state = directory.resolve("state");
    running = directory.resolve("running");
    start = "touch '" + running + "'";
    stop = "rm '" + running + "' && touch '" + state + "'/*_state";
    copy(FIXTURES.resolve(RELEASE.label()), state);
    Files.createFile(running);
    Path file = directory.resolve("slurm.conf");
    Files.writeString(
        file,
        edit.apply(Files.readString(FIXTURES.resolve("slurm.conf")))
            .replaceAll("(?m)^ClusterName=.*$", "ClusterName=state2411")
            .replaceAll("(?m)^SlurmUser=.*$", "SlurmUser=" + System.getProperty("user.name")));
    conf = LoadedConfiguration.quietly(file, RELEASE);
    controllers = StoppedController.open(options(file, directory), new ProcessFaultHandler());
    controllers.configure();
    own(Ownership.STANDBY);
    controllers.configure();
  }

  private static ControllerOptions options(Path conf, Path directory) {
    return new ControllerOptions(
        conf,
        directory.resolve("data"),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        ReplicationSettings.SNAPSHOT_COMMANDS,
        ReplicationSettings.ELECTION_MILLIS,
        true,
        any -> List.of(),
        RELEASE + ".0",
        false);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /** A new command: it knows what stands on disk and what the controllers have committed. */
  Migration move() {
    Site site = new Site(conf, RELEASE, state, Optional.of(stop), Optional.of(start), false);
    return new Migration(
        new Seen(controllers, state -> view.apply(scriptsShown(state)), damaged),
        site,
        new Slurmctld(site, this::answers, this::answers, _ -> statistics.get(), _ -> reservations),
        step -> {
          steps.add(step);
          heard.accept(step);
        });
  }

  /** The same, but it is not known of a running batch job whether its node has the script. */
  static ClusterState launching(ClusterState state) {
    Job job =
        state.jobs().values().stream()
            .filter(one -> JobLifecycle.isRunning(one) && one.request().batch())
            .findFirst()
            .orElseThrow();
    return state.with(job.toBuilder().launchState(LaunchState.SENDING).build());
  }

  /** The same, but the script of a running batch job is held back for its prolog (DeferBatch). */
  static ClusterState inProlog(ClusterState state) {
    return state.jobs().values().stream()
        .filter(one -> JobLifecycle.isRunning(one) && one.request().batch())
        .findFirst()
        .map(job -> job.toBuilder().prologNodes(List.of(job.batchHost())))
        .map(job -> state.with(job.launchState(LaunchState.OWED).build()))
        .orElse(state)
        .toBuilder()
        .config(state.config().toBuilder().prologFlags(0x21).build())
        .build();
  }

  /** The same, but a job runs on a node that slurm.conf does not have. */
  static ClusterState withJobOnRemovedNode(ClusterState state) {
    Job job =
        state.jobs().values().stream().filter(JobLifecycle::isRunning).findFirst().orElseThrow();
    NodeAllocation share = NodeAllocation.builder().node(NodeName.of("n99")).build();
    Allocation held = job.allocation().get(0).toBuilder().nodes(List.of(share)).build();
    return state.with(job.toBuilder().allocation(List.of(held)).build());
  }

  /** The same, but a running job is in a partition that slurm.conf does not have. */
  static ClusterState withPartitionByHand(ClusterState state) {
    PartitionName name = PartitionName.of("byhand");
    Job job =
        state.jobs().values().stream().filter(JobLifecycle::isRunning).findFirst().orElseThrow();
    JobRequest request = job.request().toBuilder().partitions(List.of(name)).build();
    Partition made = state.partitions().require(job.partition()).toBuilder().name(name).build();
    return state.toBuilder()
        .partitions(state.partitions().with(name, made))
        .build()
        .with(job.toBuilder().partition(name).request(request).build());
  }

  /** The controllers, whose state looks otherwise. */
  private record Seen(ClusterAccess real, UnaryOperator<ClusterState> view, Set<BlobId> damaged)
      implements ClusterAccess {
    @Override
    public ClusterState state() throws IOException {
      return view.apply(real.state());
    }

    @Override
    public Optional<String> carryOut(Command command) throws IOException {
      return real.carryOut(command);
    }

    @Override
    public Optional<byte[]> blob(BlobId id) throws IOException {
      if (damaged.contains(id)) {
        throw new IOException("a file is cut short");
      }
      return real.blob(id);
    }

    @Override
    public void close() throws IOException {
      real.close();
    }
  }

  /** Where slurmctld says that it saves its state. */
  private String told() {
    return savesElsewhere ? "/elsewhere" : conf.values().text("StateSaveLocation", RELEASE);
  }

  private static Response unresolved(String host) {
    SendFailure silence = new SendFailure(SendFailure.Reason.UNREACHABLE, "unresolved");
    return new Response(
        host + ":6817",
        InetSocketAddress.createUnresolved(host, 6817),
        RELEASE,
        Optional.empty(),
        Optional.of(silence),
        false);
  }

  private RunningController answers() {
    List<Response> answers = new ArrayList<>();
    if (dnsIsDown) {
      answers.add(unresolved("ctl"));
    } else if (isRunning() || ownership() == Ownership.ACTIVE) {
      ClusterConfiguration told =
          ClusterConfiguration.builder().stateSaveLocation(told()).nextJobId(nextJobId).build();
      answers.add(answer(Optional.of(told), false));
    }
    if (hasBackup) {
      answers.add(backupResolves ? answer(Optional.empty(), true) : unresolved("ctl2"));
    }
    for (String place : hanging) {
      SendFailure silence = new SendFailure(hangsWith, "no configuration");
      answers.add(
          new Response(
              place,
              new InetSocketAddress(0),
              RELEASE,
              Optional.empty(),
              Optional.of(silence),
              false));
    }
    Instant now = Instant.now();
    NodeInfoResponse shown =
        NodeInfoResponse.builder().lastUpdate(Integer.MAX_VALUE).nodes(nodes).build();
    return new RunningController(now, now, answers, Optional.of(shown));
  }

  private static Response answer(Optional<ClusterConfiguration> configuration, boolean standsBy) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 6817);
    return new Response(PLACE, address, RELEASE, configuration, Optional.empty(), standsBy);
  }

  /** Whether slurmctld runs. */
  boolean isRunning() {
    return Files.exists(running);
  }

  Ownership ownership() {
    return controllers.state().facts().ownership();
  }

  void own(Ownership next) throws IOException {
    controllers.carryOut(ChangeOwnership.builder().ownership(next).build());
  }

  /** Why slurmctld would not start on its own files. */
  Optional<ClusterMark.Reason> mark() throws IOException {
    return new ClusterMark(state).reason();
  }

  /** All that was told so far. */
  String said() {
    return String.join("\n", steps);
  }

  @Override
  public void close() throws IOException {
    controllers.close();
  }

  /** As just after a takeover without prologs: a node has still to show a job's script. */
  static ClusterState withUnseenScript(ClusterState state) {
    Job job =
        state.jobs().values().stream()
            .filter(one -> JobLifecycle.isRunning(one) && one.request().batch())
            .findFirst()
            .orElseThrow();
    return withProlog(state.with(job.toBuilder().unseen(true).build()), false);
  }

  static ClusterState withProlog(ClusterState state, boolean hasProlog) {
    return state.toBuilder()
        .config(state.config().toBuilder().hasProlog(hasProlog).prologFlags(0).build())
        .build();
  }

  /** No slurmd registers here: this is what their first registrations would leave. */
  static ClusterState scriptsShown(ClusterState state) {
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      if (UnseenScript.isMissed(state.config(), job)
          && !UnseenScript.mayHaveEnded(state.facts(), job)) {
        next = next.with(job.toBuilder().unseen(false).build());
      }
    }
    return next;
  }
}
