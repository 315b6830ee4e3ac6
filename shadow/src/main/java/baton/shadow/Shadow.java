package baton.shadow;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.auth.plugin.Authentication;
import baton.controller.clock.TimeSource;
import baton.controller.conf.ControllerHost;
import baton.controller.conf.SlurmConf;
import baton.controller.dispatch.credential.NameService;
import baton.controller.host.IdentityCache;
import baton.controller.host.PrivateFiles;
import baton.controller.host.Privileges;
import baton.controller.host.StartRefused;
import baton.controller.http.HttpEndpoint;
import baton.controller.http.HttpRoutes;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.SelectPlugin;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.auth.Authenticator;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.server.ListenFailure;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Release;
import baton.shadow.compare.AnswerVerifier;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.ComparisonQueue;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroups;
import baton.shadow.compare.DifferenceRules;
import baton.shadow.compare.OwnAnswers;
import baton.shadow.compare.Replay;
import baton.shadow.follow.RecentStates;
import baton.shadow.follow.RecentStates.Asked;
import baton.shadow.follow.SavedStates;
import baton.shadow.follow.SlurmctldPoller;
import baton.shadow.preflight.SettingsCheck;
import baton.shadow.record.StateArchive;
import baton.shadow.relay.Redirector;
import baton.shadow.relay.Relay;
import baton.shadow.takeover.Site;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running shadow: constructors wired together, and the only place that starts threads. It reads
 * what slurmctld saves, asks it now and then, and writes to its own directory alone.
 */
public final class Shadow implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Shadow.class);
  private static final int MOST_CONNECTIONS = 4;
  private static final int LONGEST_REPLY_BYTES = 512 << 20;
  private static final Duration LINE_EVERY = Duration.ofMinutes(5);
  private static final Duration LAST_WORK = Duration.ofSeconds(10);
  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

  private final ShadowOptions options;
  private final TimeSource time = TimeSource.system();
  private final ReportFile file;
  private final AcceptedDifferences accepted;
  private final Runnable stop;
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();
  private LoadedConfiguration configuration;
  private Release release;
  private Path saveLocation;
  private volatile boolean ended;
  private SlurmctldFollower follower;
  private Planning planning;
  private SlurmctldPoller poller;
  private DifferenceGroups state;
  private DifferenceGroups answers;
  private ComparisonQueue queue;
  private ClientAnswers clients;
  private Authenticator authenticator;
  private EventLoops loops;
  private volatile Relay relay;
  private Report before;
  private volatile Report latest;
  private volatile List<InetSocketAddress> controllers = List.of();
  private Instant nextLine;
  private Instant nextReport;

  private Shadow(ShadowOptions options, Runnable stop) {
    this.options = options;
    this.file = new ReportFile(options.data());
    this.accepted = new AcceptedDifferences(options.data());
    this.stop = stop;
  }

  /**
   * Starts; what is served is served when this returns.
   *
   * @param stop called when it cannot go on
   * @throws StartRefused when slurm.conf cannot be used, with its faults by file and line
   * @throws IOException when something else is in the way, with what it is
   */
  public static Shadow start(ShadowOptions options, Runnable stop)
      throws StartRefused, IOException {
    Shadow shadow = new Shadow(options, stop);
    boolean started = false;
    try {
      shadow.start();
      started = true;
      return shadow;
    } finally {
      if (!started) {
        shadow.close();
      }
    }
  }

  private void start() throws StartRefused, IOException {
    SlurmConf conf = LoadedConfiguration.ofAnyRelease(options.slurmConf());
    Privileges.become(conf.slurmUser(), options.data());
    saveLocation = Path.of(conf.values().text("StateSaveLocation", Release.NEWEST));
    SavedStates saved = new SavedStates(saveLocation);
    release =
        saved
            .release()
            .orElseThrow(() ->
                new IOException(
                    saveLocation
                        + " (StateSaveLocation) has no readable state file: run this"
                        + " as SlurmUser on slurmctld's host"));
    configuration = LoadedConfiguration.read(options.slurmConf(), release.label() + ".0");
    PrivateFiles.keep(options.data());
    before = file.read().filter(this::isOfThisCluster).orElseGet(this::nothing);
    compare(saved);
    if (options.http().isPresent()) {
      toClose.push(
          HttpEndpoint.start(
              options.http().get(), HttpRoutes.of(ShadowPages.of(this::forAll, file))));
    }
    if (options.relay().isPresent()) {
      startRelay(options.relay().get());
    }
  }

  /** Whoever reaches the address is answered there, whatever he may see in Slurm. */
  private Report forAll() {
    return configuration.config().privateData() == 0 ? latest : latest.withoutRecords();
  }

  /** Never on slurmctld's port: while slurmctld restarts that is free, and must be so for it. */
  private void startRelay(InetSocketAddress address) throws IOException {
    int first = configuration.conf().slurmctldPort();
    int end = first + configuration.conf().slurmctldPortCount();
    if (address.getPort() >= first && address.getPort() < end) {
      throw new IOException("--relay: port " + address.getPort() + " is slurmctld's own");
    }
    JwtAuthenticator tokens =
        new JwtAuthenticator(JwtSettings.following(configuration::conf), TimeSource.system());
    toClose.push(tokens);
    SlurmServer redirector =
        Redirector.start(loops, tokens.beside(authenticator), this::redirection);
    toClose.push(redirector);
    relay =
        Relay.start(
            address,
            () -> controllers,
            redirector.address(),
            () -> configuration.conf().messageTimeout(),
            clients::heard);
    toClose.push(relay);
  }

  private Redirector.Target redirection() {
    return new Redirector.Target(
        configuration.conf().clusterName(),
        poller.inControl(),
        SelectPlugin.idOf(configuration.config()));
  }

  private boolean isOfThisCluster(Report report) {
    return report.cluster().equals(configuration.conf().clusterName());
  }

  private Report nothing() {
    Instant now = time.now();
    return new Report(
        configuration.conf().clusterName(),
        release.label(),
        now,
        now,
        new Report.Load(0, 0, 0),
        Report.Memory.now(),
        Comparison.NONE,
        Comparison.NONE,
        Decisions.NONE,
        0,
        List.of(),
        List.of());
  }

  @SuppressWarnings("ThreadPriorityCheck") // slurmctld and the relay come first
  private void compare(SavedStates saved) throws IOException {
    ExecutorService background =
        Executors.newSingleThreadExecutor(work -> daemon(work, "background"));
    toClose.push(background::shutdownNow);
    OwnAnswers own =
        new OwnAnswers(
            saved::script,
            configuration,
            new IdentityCache(
                new NameService(time),
                time,
                () -> configuration.conf().messageTimeout(),
                background));
    DifferenceRules rules = DifferenceRules.own();
    state = new DifferenceGroups(rules, before.state());
    answers = new DifferenceGroups(rules, before.answers());
    boolean isAccounted = AccountingSettings.isOn(configuration.config());
    RecentStates recentStates =
        new RecentStates(
            isAccounted ? EnumSet.allOf(Asked.class) : EnumSet.of(Asked.CONFIGURATION));
    queue = new ComparisonQueue(new AnswerVerifier(own, state, answers), recentStates);
    clients = new ClientAnswers(own, queue);
    toClose.push(clients);
    Thread comparing = daemon(queue, "compare");
    comparing.setPriority(Thread.MIN_PRIORITY);
    comparing.start();
    toClose.push(comparing::interrupt);
    Optional<StateArchive> chronicle = Optional.empty();
    if (options.recordedDays() > 0) {
      StateArchive made = new StateArchive(options.data(), Duration.ofDays(options.recordedDays()));
      toClose.push(made);
      chronicle = Optional.of(made);
    }
    planning = new Planning(new Replay(before.decisions()), state, release, time, chronicle);
    follower =
        new SlurmctldFollower(configuration, release, saved, recentStates, queue, planning, time);
    controllers = controllers();
    poller =
        new SlurmctldPoller(
            client(),
            () -> controllers,
            options.questionsPerMinute(),
            isAccounted,
            follower::answered);
    latest = accepted.in(report());
    nextLine = time.now();
    nextReport = time.now();
    follow(); // so that the first client's answer has a state to be compared with
    ScheduledExecutorService following =
        Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "follow"));
    var _ = following.scheduleWithFixedDelay(this::follow, 1, 1, TimeUnit.SECONDS);
    toClose.push(() -> finish(following));
  }

  /** What is known is played to its end; then the report is written for the last time. */
  private void finish(ExecutorService following) throws InterruptedException, IOException {
    following.shutdown();
    if (following.awaitTermination(LAST_WORK.toSeconds(), TimeUnit.SECONDS)) {
      planning.finish();
    }
    file.write(report());
  }

  private SlurmClient client() {
    authenticator = Authentication.of(configuration.conf()).authenticator();
    toClose.push(authenticator);
    loops = new EventLoops(1);
    toClose.push(loops);
    SlurmClient client =
        new SlurmClient(
            loops,
            authenticator,
            new SlurmClient.Settings(
                MOST_CONNECTIONS,
                MOST_CONNECTIONS,
                LONGEST_REPLY_BYTES,
                LONGEST_REPLY_BYTES,
                configuration.conf().tcpTimeout()));
    toClose.push(client);
    return client;
  }

  private List<InetSocketAddress> controllers() {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (ControllerHost host : configuration.conf().controllers()) {
      addresses.add(new InetSocketAddress(host.address(), configuration.conf().slurmctldPort()));
    }
    return addresses;
  }

  private void follow() {
    try {
      if (Site.isTakenOver(saveLocation)) {
        LOG.info("Baton's controllers run the cluster now: the comparison has ended");
        if (relay != null) {
          LOG.warn("The relay is closing. Switch its clients back to the cluster's slurm.conf.");
        }
        ended = true;
        stop.run();
        return;
      }
      follower.follow(poller);
      Instant now = time.now();
      if (!now.isBefore(nextReport)) {
        nextReport = now.plus(REPORT_EVERY);
        controllers = controllers();
        Report all = report();
        latest = accepted.in(all);
        file.write(all);
      }
      if (!now.isBefore(nextLine)) {
        nextLine = now.plus(LINE_EVERY);
        LOG.info("{}", latest.line());
      }
    } catch (IOException e) {
      LOG.error("the report cannot be written: {}", e.toString());
    } catch (RuntimeException fault) {
      LOG.error("the shadow stops after an internal error", fault);
      stop.run();
    }
  }

  private Report report() {
    return new Report(
        before.cluster(),
        release.label(),
        before.since(),
        time.now(),
        before.load().plus(poller.asked(), poller.failed(), poller.waited().toMillis()),
        Report.Memory.now(),
        state.sum(),
        answers.sum(),
        planning.decisions(),
        before.dropped()
            + queue.dropped()
            + clients.dropped()
            + (relay == null ? 0 : relay.notRecorded()),
        follower.problems(),
        ignoredSettings());
  }

  private List<IgnoredSetting> ignoredSettings() {
    return new SettingsCheck(configuration.conf().placedSettings())
        .withKeys().stream().map(IgnoredSetting::of).toList();
  }

  /** Whether there is no slurmctld any more to compare with. */
  public boolean hasEnded() {
    return ended;
  }

  /** One line for the administrator. */
  public String description() {
    return "beside slurmctld "
        + release
        + " of cluster "
        + before.cluster()
        + options.http().map(at -> ", report at http://" + ListenFailure.text(at)).orElse("")
        + options.relay().map(at -> ", relay at " + ListenFailure.text(at)).orElse("");
  }

  private static Thread daemon(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void close() {
    while (!toClose.isEmpty()) {
      try {
        toClose.pop().close();
      } catch (Exception e) {
        LOG.warn("a component did not close cleanly", e);
      }
    }
  }
}
