package baton.controller.main;

import baton.controller.access.AdministratorRequests;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.auth.plugin.Authentication;
import baton.controller.clock.Background;
import baton.controller.clock.GroupTime;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WorkerRunner;
import baton.controller.conf.SlurmUser;
import baton.controller.conf.SystemUsers;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.client.SlurmClientChannel;
import baton.controller.dispatch.credential.AddressCredentials;
import baton.controller.dispatch.credential.NameService;
import baton.controller.dispatch.credential.PromptIdentities;
import baton.controller.dispatch.credential.StepCredentials;
import baton.controller.dispatch.dbd.ConfiguredSlurmdbd;
import baton.controller.dispatch.dbd.DbdAgent;
import baton.controller.dispatch.dbd.OtherSlurmdbds;
import baton.controller.dispatch.names.LookUps;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.dispatch.node.SlurmNodeChannel;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.host.IdentityCache;
import baton.controller.host.MungeWatch;
import baton.controller.host.PrivateFiles;
import baton.controller.host.Privileges;
import baton.controller.host.StartRefused;
import baton.controller.http.HttpRoutes;
import baton.controller.http.SharedPort;
import baton.controller.journal.ReplicatorLog;
import baton.controller.journal.WorkerContext;
import baton.controller.leader.NodeReachabilityWatch;
import baton.controller.machine.MachineService;
import baton.controller.machine.MeshWatch;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Ownership;
import baton.controller.monitoring.ClusterTimeWatch;
import baton.controller.monitoring.ControllerMetrics;
import baton.controller.monitoring.ControllerPages;
import baton.controller.monitoring.MemoryWatch;
import baton.controller.query.tally.Tallies;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.membership.ClockWatch;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.replication.membership.LagWatch;
import baton.controller.report.DbdQueueLog;
import baton.controller.report.JobLog;
import baton.controller.report.OwnershipFile;
import baton.controller.report.StatusLine;
import baton.controller.report.SystemdNotifier;
import baton.controller.rpc.ClientHandlers;
import baton.controller.rpc.cluster.AccountingUpdateHandlers;
import baton.controller.rpc.cluster.NodeAddressHandlers;
import baton.controller.rpc.cluster.StatisticsHandlers;
import baton.controller.rpc.cluster.TokenHandlers;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.MemberGate;
import baton.controller.rpc.handler.RateLimitGate;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.StepHandlers;
import baton.controller.rpc.job.SubmitHosts;
import baton.controller.rpc.node.SlurmdHandlers;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.controller.startup.Configurator;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.ForeignControllerWatch;
import baton.controller.startup.ForeignControllers;
import baton.controller.startup.FormatAdoption;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.WebOptions;
import baton.controller.web.Api;
import baton.controller.web.events.EventHub;
import baton.controller.web.jobs.JobsApi;
import baton.controller.web.migration.ShadowFindings;
import baton.protocol.auth.Audience;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestType;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.client.TreeOptions;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Gid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running controller: constructors wired together, nothing more. It is made ready in an order
 * that keeps jobs safe: state first, configuration next, and only then does it listen, so that no
 * node registers with a controller that does not know its jobs.
 */
public final class Controller implements AutoCloseable {
  /** A node that is well answers a launch much sooner. */
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  private static final Duration SERVE_WITHIN = Duration.ofMinutes(10);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);
  private static final long LOOK_MILLIS = 5;
  private static final int PROCESSORS_PER_NETWORK_THREAD = 4;
  private static final String REMOVED = "the group has removed this controller";

  private final ControllerOptions options;
  private final WebOptions web;
  private final FaultHandler faults;
  private final Runnable stop;
  private final GroupTime time = new GroupTime(TimeSource.system());
  private final LoadedConfiguration configuration;
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private Optional<ControllerGroup> membership = Optional.empty();
  private Replicator<ClusterState, Reply, Delta> replicator;
  private Quarantine quarantine;
  private ReplicatorLog log;
  private Configurator configurator;
  private NodeChannel channel;
  private ClientChannel clientChannel;
  private NodeTargets targets;
  private final MemoryWatch memory = new MemoryWatch(time);
  private final ClusterTimeWatch clusterTime =
      new ClusterTimeWatch(() -> this.log.clock().ahead(this.log.state()));
  private LeaderWorkers workers;
  private PromptIdentities owners;
  private DbdAgent slurmdbd;
  private WorkerRunner slurmdbdRunner;
  private ExecutorService background;
  private ServicePorts ports;
  private SubmitPlugins submitPlugins;
  private EventHub events;
  private AuthStart auth;
  private volatile Optional<MungeWatch> mungeWatch = Optional.empty();
  private final ControllerPages pages =
      new ControllerPages(TimeSource.system(), () -> memory.standing() + clusterTime.standing());
  private final HttpRoutes routes = pages.routes();
  private ShadowFindings.Source shadow;
  private volatile Optional<String> rival = Optional.empty();
  private volatile boolean removed;

  private Controller(ControllerOptions options, WebOptions web, FaultHandler faults, Runnable stop)
      throws StartRefused {
    this.options = options;
    this.web = web;
    this.faults = faults;
    this.stop = stop;
    this.configuration = LoadedConfiguration.read(options.slurmConf(), options.slurmVersion());
  }

  /**
   * Starts a controller; when this returns it serves.
   *
   * @param stop called when somebody asks it to end
   * @throws StartRefused when it cannot, with what the administrator must know
   */
  public static Controller start(ControllerOptions options, FaultHandler faults, Runnable stop)
      throws StartRefused, InterruptedException {
    return start(options, WebOptions.DEFAULT, ShadowFindings.Source.NONE, faults, stop);
  }

  /** The same with TLS, a proxy or single sign-on for {@code --http}, and a shadow's report. */
  public static Controller start(
      ControllerOptions options,
      WebOptions web,
      ShadowFindings.Source shadow,
      FaultHandler faults,
      Runnable stop)
      throws StartRefused, InterruptedException {
    Controller controller = new Controller(options, web, faults, stop);
    controller.shadow = shadow;
    boolean started = false;
    try {
      controller.start();
      started = true;
      return controller;
    } catch (IOException e) {
      throw StartRefused.because(e);
    } catch (RuntimeException e) {
      throw StartRefused.behind(e).orElseThrow(() -> e);
    } finally {
      if (!started) {
        controller.close();
      }
    }
  }

  private void start() throws StartRefused, IOException, InterruptedException {
    Background.widenCommonPool();
    NameService names =
        new NameService(time, () -> Settings.ENABLE_NSS_SLURM.in(log.state().config()));
    SlurmUser user = configuration.conf().slurmUser();
    long group = names.groupOf(user.uid()).map(Gid::value).orElse(0L);
    AuthStart.prepare(configuration.conf());
    Privileges.become(user, group, options.data());
    PrivateFiles.keep(options.data());
    options
        .http()
        .ifPresent(
            address -> HttpStart.listen(address, web, pages.onceServing(routes), toClose::push));
    Optional.ofNullable(System.getenv("NOTIFY_SOCKET")).ifPresent(this::tellSystemd);
    auth = new AuthStart(configuration, toClose::push);
    auth.await(pages::waitsFor);
    background = Executors.newSingleThreadExecutor(work -> daemon(work, "background"));
    toClose.push(background::shutdownNow);
    startReplica();
    ExecutorService userLookUps = LookUps.threads();
    toClose.push(userLookUps::shutdownNow);
    owners = new PromptIdentities(names, time, userLookUps);
    ExecutorService hostLookUps = LookUps.threads();
    toClose.push(hostLookUps::shutdownNow);
    LookupCache<String, InetAddress> addresses =
        new LookupCache<>(InetAddress::getByName, time, hostLookUps);
    targets = new NodeTargets(addresses);
    ForeignControllers foreignControllers =
        new ForeignControllers(
            () -> options.controllers().apply(configuration.conf()),
            log::state,
            membership.isPresent());
    FormatAdoption formats = new FormatAdoption(log, this::formatKnownToAll, time);
    configurator =
        new Configurator(
            configuration,
            new Configurator.StartMode(
                options.standby(), membership.isEmpty(), options.versionAssumed()),
            foreignControllers,
            log,
            formats,
            targets,
            background);
    replicator.follow(configurator);
    replicator.follow(new OwnershipFile(options.data()));
    awaitService();
    EventLoops loops = new EventLoops(networkThreads());
    toClose.push(loops);
    Authentication.Serving plugins =
        auth.authentication()
            .serving(() -> configuration.conf().slurmdUser().uid(), names.clients()::tell);
    toClose.push(plugins);
    Authenticator authenticator = plugins.authenticator();
    SlurmClient client = new SlurmClient(loops, authenticator, SlurmClient.Settings.DEFAULT);
    toClose.push(client);
    channel = new SlurmNodeChannel(client, this::treeOptions, plugins.signer());
    configurator.tellThrough(channel);
    clientChannel =
        new SlurmClientChannel(client, addresses, () -> configuration.conf().messageTimeout());
    startWorkers(formats);
    startAccounting(authenticator);
    followState();
    serve(loops, plugins, client, names, userLookUps);
    toClose.push(ForeignControllerWatch.start(foreignControllers, log::isLeader, this::stepAside));
  }

  private void startReplica() throws StartRefused, IOException, InterruptedException {
    ReplicaStart.Started replica =
        new ReplicaStart(
                options, configuration.conf(), auth.authentication(), faults, toClose::push, pages)
            .start();
    replicator = replica.replicator();
    quarantine = replicator.quarantine();
    membership = replica.membership();
    toClose.push(replicator);
    // before the timer runs: it forgets at once the jobs that grew old while nobody led
    events = EventHub.start(options.data(), replicator::awaitCurrent, quarantine);
    toClose.push(events);
    replicator.follow(events);
    var _ = replicator.removal().thenRun(this::leave);
    if (membership.isPresent()) {
      membership.get().begin(replicator);
    }
    log = new ReplicatorLog(replicator, time);
  }

  private void startWorkers(FormatAdoption formats) {
    workers =
        new LeaderWorkers(
            configuration,
            workerContext(),
            new NodeAccess(channel, targets, owners),
            clientChannel,
            options.data());
    toClose.push(workers);
    workers.run(formats);
    workers.run(memory);
    workers.run(clusterTime);
    if (membership.isPresent()) {
      workers.run(new NodeReachabilityWatch(log, time, membership.get()::handOver));
      workers.run(new ClockWatch(membership.get(), time));
    }
  }

  private void startAccounting(Authenticator authenticator) {
    ConfiguredSlurmdbd connector =
        new ConfiguredSlurmdbd(() -> log.state().config(), authenticator);
    IntSupplier port = () -> addresses().get(0).getPort();
    Executor reads = Background.threads("slurmdbd-lists");
    slurmdbd = new DbdAgent(workerContext(), connector, new SystemUsers(), port, stop, reads);
    slurmdbdRunner = workers.run(slurmdbd);
    workers.run(new OtherSlurmdbds(log, connector::open, port, time, quarantine));
  }

  private WorkerContext workerContext() {
    return new WorkerContext(log, time, quarantine);
  }

  /** Tells the dispatcher, the scheduler and the log writers of changes from now on. */
  private void followState() {
    replicator.follow(workers.dispatcher());
    replicator.group().beforeTransfer(this::settleLaunches);
    replicator.follow(workers.scheduler());
    Executor lines = JobLog.writer();
    replicator.follow(new JobLog(log::leads, lines, time));
    replicator.follow(
        new DbdQueueLog(log::leads, line -> lines.execute(() -> LOG.warn(line)), time));
  }

  private CompletionStage<Void> accountingChanged(List<AccountingUpdate> told) {
    CompletionStage<Void> counted = slurmdbd.listsChanged(told);
    slurmdbdRunner.wakeUp();
    return counted;
  }

  private void registrationRequested() {
    slurmdbd.registrationRequested();
    slurmdbdRunner.wakeUp();
  }

  /**
   * With a reconfiguration, users who are new on this host are let in, new groups count, and
   * JobCompLoc is opened again.
   */
  private void usersChanged() {
    owners.askAgain();
    submitPlugins.reconfigured();
    workers.jobComp().reopen();
    slurmdbd.usersChanged();
    slurmdbdRunner.wakeUp();
  }

  private void stepAside(String other) {
    LOG.error("{} This controller is stopping to prevent a split brain.", other);
    rival = Optional.of(other);
    stop.run();
  }

  /** Clients and nodes are sent on to the others until then. */
  private void leave() {
    LOG.warn("{}: stopping", REMOVED);
    removed = true;
    stop.run();
  }

  /** Who else runs the cluster, if this controller was ended for that. */
  public Optional<String> rival() {
    return rival;
  }

  private Format formatKnownToAll() {
    return membership.map(ControllerGroup::formatKnownToAll).orElse(Format.newest());
  }

  /**
   * They only move bytes, what is asked is handled elsewhere: more of them than there is work for
   * would only be woken in turn, for each connection several.
   */
  private static int networkThreads() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_NETWORK_THREAD);
  }

  private TreeOptions treeOptions() {
    return new TreeOptions(
        configuration.conf().treeWidth(),
        configuration.conf().messageTimeout(),
        Audience.only(configuration.conf().slurmdUser().uid()),
        DigestType.K12);
  }

  /** The rest of MessageTimeout is for the way here and back, and for the log. */
  private Duration patienceWithNames() {
    return configuration.conf().messageTimeout().dividedBy(2);
  }

  private void serve(
      EventLoops loops,
      Authentication.Serving plugins,
      SlurmClient client,
      NameService names,
      Executor lookUps)
      throws IOException {
    HandlerTable.Builder table = HandlerTable.builder();
    new SlurmdHandlers(
            log,
            log.clock(),
            () -> configuration.conf().messageTimeout(),
            configuration::nodeLineReader)
        .register(table);
    ClientCommands commands =
        new ClientCommands(replicator, log, () -> configuration.conf().messageTimeout());
    RpcContext context =
        new RpcContext(
            command -> commands.submit(command, plugins.threads()),
            log::state,
            log::blob,
            configuration,
            new Administrator(
                configuration,
                configurator,
                membership,
                workers,
                this::usersChanged,
                () -> background.execute(stop)),
            new IdentityCache(names, time, this::patienceWithNames, lookUps),
            log.clock(),
            quarantine);
    // at most half of the cores answer squeue and sinfo
    int readers = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    submitPlugins = new SubmitPlugins(context, configuration, options.data());
    toClose.push(submitPlugins);
    replicator.follow(submitPlugins);
    new ClientHandlers(context, SubmitHosts.byDns(time), submitPlugins.chain())
        .register(
            table, Background.threads("reads", readers, ServerLimits.DEFAULT.maxConnections()));
    new AccountingUpdateHandlers(context, this::accountingChanged, this::registrationRequested)
        .register(table);
    StatisticsHandlers statistics = new StatisticsHandlers(context, table.counters());
    statistics.register(table);
    membership.ifPresent(member -> answerOthers(member, statistics));
    StepCredentials credentials = new StepCredentials(owners, plugins.signer());
    new StepHandlers(context, credentials, targets).register(table);
    AddressCredentials addresses = new AddressCredentials(plugins.signer());
    new NodeAddressHandlers(context, targets, addresses, lookUps).register(table);
    JwtAuthenticator jwt = serveTokens(context, table);
    Authenticator withTokens = jwt.beside(plugins.authenticator());
    HandlerTable handlers = table.build(gate(plugins.threads()), quarantine);
    // what is answered while they are closed may need the background thread
    ExecutorService opening = Executors.newSingleThreadExecutor(work -> daemon(work, "ports"));
    toClose.push(opening::shutdownNow);
    ServerLimits limits = ServerLimits.DEFAULT.unlimitedFor(configuration.conf().slurmUser().uid());
    SharedPort http = SlurmPortStart.serve(routes, configuration::conf, this::isReady);
    toClose.push(http);
    ServicePorts.Binding binding =
        address ->
            SlurmServer.bind(loops, address, withTokens, limits, handlers, Optional.of(http));
    ports =
        new ServicePorts(
            addresses(), binding, log::state, opening, () -> configuration.conf().messageTimeout());
    toClose.push(ports);
    ports.begin();
    if (ports.servers().isEmpty()) {
      ControllerOptions.releaseOf(options.slurmVersion())
          .ifPresent(release -> opening.execute(() -> WarmUp.run(binding, client, release)));
    }
    replicator.follow(ports);
    watchMunge();
    membership.ifPresent(this::watchLag);
    publishStatus(table, serveWeb(context, jwt, handlers, statistics));
  }

  private Tallies serveWeb(
      RpcContext context,
      JwtAuthenticator jwt,
      HandlerTable handlers,
      StatisticsHandlers statistics)
      throws IOException {
    LoginStart login =
        new LoginStart(
            options, web, context, auth.authentication(), jwt, membership, toClose::push);
    Api api = new WebStart(routes, context, replicator, toClose::push).start(login, handlers);
    Tallies tallies = new Tallies();
    new ViewsStart(api, context, replicator, toClose::push)
        .start(options.data(), membership, shadow, tallies);
    events.register(api);
    new JobsApi(context.time(), quarantine, events::finalStates).register(api);
    MetricsStart figures = new MetricsStart(replicator, statistics);
    toClose.push(figures);
    figures.start(routes, pages, context, login.login(), tallies);
    return tallies;
  }

  private void publishStatus(HandlerTable.Builder table, Tallies tallies) {
    ControllerMetrics metrics =
        new ControllerMetrics(
            replicator,
            workers.dispatcher(),
            workers.scheduler(),
            ports.servers(),
            table.counters(),
            memory,
            configurator::isInForceHere);
    metrics.add(submitPlugins.metrics());
    metrics.add(clusterTime);
    metrics.watch(workers.jobComp());
    pages.serves(
        new ControllerPages.Serving(
            this::isReady,
            () -> mungeWatch.map(MungeWatch::standing).orElse("") + groupStanding(),
            () -> metrics.text(tallies)));
  }

  private JwtAuthenticator serveTokens(RpcContext context, HandlerTable.Builder table) {
    JwtAuthenticator tokens =
        new JwtAuthenticator(JwtSettings.following(configuration::conf), time);
    toClose.push(tokens);
    configuration.onReload(tokens::reloadKeys);
    tokens.reloadKeys();
    new TokenHandlers(context, tokens).register(table);
    return tokens;
  }

  private void watchMunge() {
    mungeWatch =
        auth.watchMunge(
            time,
            away -> {
              workers.clock().cutOff(away);
              ports.pause(ServicePorts.Outage.MUNGED, away);
            },
            () -> membership.ifPresent(ControllerGroup::handOver));
  }

  private void watchLag(ControllerGroup member) {
    member.tellOfPorts(() -> !ports.servers().isEmpty());
    LagWatch watch =
        new LagWatch(
            member,
            () -> configuration.conf().controllerAddressCount(),
            lags -> ports.pause(ServicePorts.Outage.LAG, lags));
    toClose.push(watch);
    watch.start();
  }

  private void tellSystemd(String socket) {
    SystemdNotifier systemd =
        new SystemdNotifier(
            socket,
            () -> pages.forSystemd(() -> StatusLine.of(log.state(), replicator.group().view())));
    systemd.start();
    toClose.push(systemd);
  }

  private void answerOthers(ControllerGroup member, StatisticsHandlers statistics) {
    member.answerMembers(statistics::answer);
    AdministratorRequests questions =
        new AdministratorRequests(
            log, replicator::awaitCurrent, replicator::hasRoom, options.data());
    toClose.push(questions);
    member.answerAdministrators(questions::answer);
    member.tellOfCluster(this::clusterStatus);
    member.tellOfConfiguration(configurator::difference);
    RaftGroupFacts facts = new RaftGroupFacts(member, replicator.group()::view);
    MachineService machines = new MachineService(log, facts, configuration::text, time);
    member.answerMachines(machines);
    workers.run(machines.reconciler(log::leads, quarantine));
    MeshWatch mesh = machines.meshWatch(member::handOver);
    workers.clock().waitFor(mesh::mayHide);
    workers.run(mesh);
  }

  /** Who runs the cluster, and what nodes and clients are still to be told. */
  private Map<String, String> clusterStatus() {
    ClusterState state = log.state();
    return Map.of(
        "phase",
        state.facts().ownership().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        "release",
        EmulatedRelease.of(state.config()).label(),
        ControlField.SLURM_VERSION,
        configuration.slurmVersion(),
        "jobs",
        Integer.toString(state.jobs().size()),
        "owed",
        Integer.toString(state.effects().size()),
        "format",
        Long.toString(state.facts().format().value()));
  }

  private List<InetSocketAddress> addresses() {
    if (options.listen().isPresent()) {
      return List.of(options.listen().get());
    }
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (int i = 0; i < configuration.conf().slurmctldPortCount(); i++) {
      addresses.add(new InetSocketAddress(configuration.conf().slurmctldPort() + i));
    }
    return Collections.unmodifiableList(addresses);
  }

  private Gate gate(Executor executor) {
    Gate member =
        new MemberGate(
            replicator::awaitCurrent,
            configurator::isInForce,
            workers.clock()::isRecoveringFromPause,
            configuration::controllers,
            executor);
    return new RateLimitGate(() -> log.state().config(), time, member);
  }

  /**
   * Waits until it can answer: it leads and has put its configuration in force, or follows one that
   * does. Until then it does not listen, so that clients go to the others.
   */
  private void awaitService() throws StartRefused, InterruptedException {
    long end = System.nanoTime() + SERVE_WITHIN.toNanos();
    while (!isCurrent()) {
      sayWhatIsMissing();
      configurator.look();
      refuseRival();
      if (removed) {
        throw new StartRefused(false, List.of(REMOVED));
      }
      if (System.nanoTime() - end > 0) {
        throw new StartRefused(
            false,
            List.of("there has been no leader for %d minutes".formatted(SERVE_WITHIN.toMinutes())));
      }
      Thread.sleep(LOOK_MILLIS);
    }
    if (!replicator.isLeader()) {
      configurator.otherLeads();
      refuseRival();
    }
    if (membership.isEmpty() && log.state().facts().ownership() == Ownership.IMPORTING) {
      throw new StartRefused(
          false,
          List.of(
              "An import into " + options.data() + " did not finish.",
              "Run baton import again. It starts from the beginning."));
    }
  }

  private void sayWhatIsMissing() {
    if (!replicator.hasRoom()) {
      pages.waitsFor("the disk of " + options.data() + " is full: this controller cannot start");
      return;
    }
    GroupView view = replicator.group().view();
    if (view.leader().isPresent() || view.members().size() < 2) {
      pages.waitsFor("this controller is catching up");
      return;
    }
    String all =
        view.members().stream()
            .map(member -> MemberName.id(member.name()) + " at " + member.address())
            .collect(Collectors.joining(", "));
    pages.waitsForOthers(() ->
        "no leader yet: a quorum of the controllers must be running ("
            + all
            + ")\n"
            + groupStanding());
  }

  private void refuseRival() throws StartRefused {
    if (configurator.rival().isPresent()) {
      throw new StartRefused(
          false,
          List.of(
              configurator.rival().get(),
              "If that is slurmctld, start controllers with --standby and an empty data"
                  + " directory, then run baton takeover.",
              "If that is Baton, restored from a backup, move this data directory away and join"
                  + " it."));
    }
  }

  /** Who leads the group, how far its members are, and the last failover to here. */
  private String groupStanding() {
    StringBuilder lines = new StringBuilder();
    membership.ifPresent(member ->
        member.status().forEach((name, value) -> lines.append(name + ": " + value + "\n")));
    return lines.toString();
  }

  /** True while it can answer and commit. Takes a moment. */
  public boolean isReady() {
    return mungeWatch.filter(MungeWatch::isAway).isEmpty()
        && isCurrent()
        && (!replicator.isLeader() || replicator.hasRoom());
  }

  /** True while it leads or follows one that does. */
  private boolean isCurrent() {
    return replicator.awaitCurrent(ANSWER_WITHIN).toCompletableFuture().join()
        && configurator.isInForce();
  }

  /** One line for the administrator. */
  public String description() {
    ClusterState state = log.state();
    List<Integer> open =
        ports.servers().stream().map(server -> server.address().getPort()).toList();
    return "cluster "
        + state.config().clusterName()
        + ", Slurm "
        + configuration.slurmVersion()
        + ", ports "
        + (open.isEmpty() ? "none until baton takeover moves the cluster here" : open)
        + ", "
        + state.nodes().size()
        + " nodes, "
        + state.jobs().size()
        + " jobs";
  }

  /**
   * Lets {@code scontrol setdebug} change how much is logged here.
   *
   * @param change given the level as Slurm counts them, 3 for info; -1 for that of the start again
   */
  public void onLogLevel(IntConsumer change) {
    configuration.onDebugLevel(change);
  }

  /** Reloads slurm.conf, for SIGHUP. */
  public CompletionStage<SlurmError> reload() {
    return configurator.reload();
  }

  /** Opens JobCompLoc again, for SIGUSR2. */
  public void reopenLogs() {
    workers.jobComp().reopen();
  }

  /** True while slurmctld runs the cluster. */
  public boolean standsBy() {
    return replicator.state().facts().ownership() == Ownership.STANDBY;
  }

  /**
   * The slurmctld that this controller stands by for is of another version than it was told.
   *
   * @param version as in {@link ControllerOptions#slurmVersion()}
   */
  public CompletionStage<SlurmError> emulate(String version) {
    configuration.emulate(version);
    return configurator.reconfigure();
  }

  private static Thread daemon(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Who leads next, or slurmctld, need not look for scripts of which the answer was lost. */
  private void settleLaunches() {
    if (workers == null) {
      return;
    }
    try {
      workers.dispatcher().settleLaunches(ANSWERS_WITHIN);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops in the order that lets what came in be answered. */
  @Override
  public void close() {
    pages.waitsFor("this controller is stopping");
    settleLaunches();
    membership.ifPresent(ControllerGroup::handOver);
    if (ports != null) {
      ports.close();
    }
    while (!toClose.isEmpty()) {
      try {
        toClose.pop().close();
      } catch (Exception e) {
        LOG.warn("a component did not close cleanly", e);
      }
    }
  }
}
