package baton.controller.replication.membership;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import baton.controller.model.Format;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.control.Frame;
import baton.controller.replication.control.MachineHost;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.replication.storage.DamagedDataException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A controller's membership: its peer port, certificate and control endpoint (ADR 0033). Create it
 * before the replica, which uses its network, then call {@link #begin}.
 *
 * <p>Thread-safe.
 */
public final class ControllerGroup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerGroup.class);
  private static final Duration LEAD_WITHIN = Duration.ofSeconds(10);
  private static final Duration ADMIT_WITHIN = Duration.ofSeconds(30);
  private static final Duration RENEW_AFTER = Duration.ofDays(60);
  private static final Duration QUESTION_WITHIN = Duration.ofSeconds(1);
  private static final Duration AUTHORITY_WITHIN = Duration.ofSeconds(8);
  private static final long TICK_MILLIS = 500;
  private static final long AUTHORITY_SECONDS = 10;
  private static final long OUTDATED_SECONDS = 2;

  /** Clients wait for a leader's disk; a change of the lead costs them less than a second. */
  private static final Duration LONGEST_FLUSH = Duration.ofSeconds(1);

  private final GroupOptions options;
  private final Trust trust;
  private final AuthenticatingEndpoint control;
  private final PeerNetwork network;
  private final Consumer<String> say;
  private final ScheduledExecutorService timer = Background.timer("group-member");

  /** Beside the other, as it may wait for members that do not answer. */
  private final ScheduledExecutorService authorityTimer = Background.timer("group-authority");

  private final AuthorityChange authority = new AuthorityChange(this);
  private volatile MemberIdentity identity;
  private volatile Running running;
  private volatile GroupStatus.Failover failover;
  private volatile Supplier<Map<String, String>> cluster = Map::of;
  private volatile Supplier<String> confDifference = () -> "";
  private volatile BooleanSupplier openPorts = () -> false;

  /** What other members said last of their slurm.conf, by name. */
  private final Map<String, String> confDifferences = new ConcurrentHashMap<>();

  private volatile MachineHost machines =
      request -> ControlReplies.waitFor("this controller is starting");

  /** The replica, and what it can be asked to change. */
  record Running(Replicator<?, ?, ?> replicator, GroupOperations operations) {}

  private ControllerGroup(
      GroupOptions options,
      Trust trust,
      AuthenticatingEndpoint control,
      PeerNetwork network,
      Consumer<String> say) {
    this.options = options;
    this.trust = trust;
    this.control = control;
    this.network = network;
    this.say = say;
  }

  /**
   * Finds this controller's place: by the record in its directory, or by forming a group with those
   * that it is given, or by joining theirs. Waits for as long as that takes.
   *
   * @param say told what is waited for
   * @throws GroupRefused when it has no place as it is
   * @throws IOException when its port or its directory cannot be used
   */
  public static ControllerGroup enter(GroupOptions options, Trust trust, Consumer<String> say)
      throws GroupRefused, IOException, InterruptedException {
    GroupEntry entry = GroupEntry.read(options, trust, say);
    AuthenticatingEndpoint control = new AuthenticatingEndpoint(trust);
    PeerNetwork network =
        new PeerNetwork(PeerAddress.resolve(entry.address()), control, entry.certificate());
    ControllerGroup group = new ControllerGroup(options, trust, control, network, say);
    boolean entered = false;
    try {
      group.become(entry.enter(control));
      network.requests().knowing(entry.told());
      entered = true;
      return group;
    } finally {
      if (!entered) {
        group.close();
      }
    }
  }

  /** From now on this is who the others know, and whom they may ask. */
  private void become(MemberIdentity next) {
    identity = next;
    network.become(next);
    control.open(new MemberEndpoint(this));
  }

  /**
   * Starts this member's replica. When its data is damaged, waits until another name has been given
   * to it by the group, sets the data aside, and starts it empty; the group then fills it.
   *
   * @throws GroupRefused when the data is damaged and nobody can have another copy
   */
  public <S, R, D> Replicator<S, R, D> start(
      ReplicationSettings base, ReplicatedState<S, R, D> replicated, FaultHandler faults)
      throws GroupRefused, IOException, InterruptedException {
    try {
      return Replicator.start(settings(base), replicated, faults);
    } catch (DamagedDataException damage) {
      MemberIdentity own = identity;
      become(
          new MemberReplacement(options, own.id(), Optional.of(own), trust, damage, say)
              .await(control));
      return Replicator.start(settings(base), replicated, faults);
    }
  }

  /** Returns settings with this group's members and network. */
  public ReplicationSettings settings(ReplicationSettings base) {
    MemberIdentity own = identity;
    return base.inGroup(
        own.group(), own.name(), own.founder() ? List.of(own.name()) : List.of(), network);
  }

  /** Returns this member's name for people. */
  public String id() {
    return identity.id();
  }

  /** The replica runs: members are answered, and this one is taken in if it is not yet. */
  public <S, D> void begin(Replicator<S, ?, D> replicator) throws IOException {
    if (identity.founder() && !identity.admitted()) {
      // before anybody is let in: from now on an empty directory is a lost one
      keep(MemberIdentity::asAdmitted);
    }
    replicator.follow(new LeadWatch<>());
    running = new Running(replicator, new GroupOperations(replicator.group(), () -> identity));
    var _ = timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    ScheduledFuture<?> unusedToo =
        authorityTimer.scheduleWithFixedDelay(
            authority::goOn, AUTHORITY_SECONDS, AUTHORITY_SECONDS, TimeUnit.SECONDS);
  }

  /** Writes down who this is from now on. Several threads have news of it. */
  private synchronized void keep(UnaryOperator<MemberIdentity> news) throws IOException {
    MemberIdentity next = news.apply(identity);
    next.save(options.data());
    identity = next;
  }

  /** The same for keys and certificates; new connections are made with them. */
  synchronized void change(UnaryOperator<MemberIdentity> news) throws IOException {
    keep(news);
    network.become(identity);
  }

  AuthorityChange authority() {
    return authority;
  }

  private void tick() {
    try {
      if (!identity.admitted()) {
        askAdmission();
      }
      if (identity.admitted() && identity.authorityKey().isEmpty()) {
        askAuthorityKey();
      }
      leaveBadDisk();
      keepAddresses();
      Instant now = Instant.now();
      if (identity.authorityKey().isPresent()
          && (identity.isFromFuture(now) || issuedAt().plus(RENEW_AFTER).isBefore(now))) {
        renew();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("periodic membership maintenance failed", e);
    }
  }

  /** Whether this member's disk is fit for a leader: it has room, and has not stalled lately. */
  boolean hasRoom() {
    Running now = running;
    return now != null && now.replicator().hasRoom() && !now.replicator().isDiskSlow();
  }

  /**
   * A leader without room refuses everybody, and one whose disk stalls keeps everybody waiting,
   * while others could go on. Where all disks are slow, the lead stays.
   */
  private void leaveBadDisk() throws IOException {
    Replicator<?, ?, ?> replicator = running.replicator();
    boolean stalls = replicator.flushTime().compareTo(LONGEST_FLUSH) > 0;
    if (!replicator.isLeader() || (replicator.hasRoom() && !stalls)) {
      return;
    }
    for (String member : others()) {
      if (hasRoom(member)) {
        replicator.group().transfer(member, LEAD_WITHIN);
        LOG.warn(
            "the disk is {} here: transferred leadership to {}",
            replicator.hasRoom() ? "slow" : "full",
            MemberName.id(member));
        return;
      }
    }
  }

  private boolean hasRoom(String member) {
    try {
      return Boolean.parseBoolean(probe(member, ControlField.ROOM));
    } catch (IOException e) {
      LOG.debug("{} did not report its free space", member, e);
      return false;
    }
  }

  private Instant issuedAt() {
    return identity.certificate().getNotAfter().toInstant().minus(Certificates.MEMBER_LIFE);
  }

  public MemberIdentity identity() {
    return identity;
  }

  PeerNetwork network() {
    return network;
  }

  /** Returns the replica; null while it does not run. */
  Running running() {
    return running;
  }

  private void askAdmission() throws IOException {
    MemberIdentity own = identity;
    Map<String, String> request =
        Map.of(
            ControlField.OPERATION,
            ControlField.ADMIT,
            ControlField.ADDRESS,
            own.address(),
            ControlField.FORMERS,
            String.join(",", own.formers()));
    if (askOthers(request, ADMIT_WITHIN).isPresent()) {
      keep(MemberIdentity::asAdmitted);
      say.accept("joined the group");
    }
  }

  /** Any member has it, and gives it to another. */
  private void askAuthorityKey() throws IOException {
    Map<String, String> request = Map.of(ControlField.OPERATION, ControlField.AUTHORITY_KEY);
    Optional<ControlMessage> answer = askOthers(request, QUESTION_WITHIN);
    if (answer.isPresent()) {
      take(answer.get());
    }
  }

  /** Takes the authority that another member has, with its key. */
  private void take(ControlMessage answer) throws IOException {
    try {
      Map<String, String> fields = new TreeMap<>(answer.fields());
      // one of an earlier version tells the key alone
      fields.putIfAbsent("authority", identity.authority().fields().get("authority"));
      CertificateAuthority given = CertificateAuthority.of(fields);
      Instant now = Instant.now();
      MemberIdentity next = identity.under(given, now);
      Certificates.check(
          new X509Certificate[] {next.certificate(), given.certificate()},
          List.of(given.fingerprint()));
      change(own -> own.taking(given, now));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new IOException("received an invalid certificate authority: " + e.getMessage(), e);
    }
  }

  /**
   * Sees to it that this member has the leader's authority.
   *
   * @param fingerprint that authority's
   */
  void takeAuthority(String leader, String fingerprint) throws IOException {
    if (identity.authority().fingerprint().equals(fingerprint)) {
      return;
    }
    // who has the old key could pass for the leader, and for this member: not before munge
    ControlMessage answer =
        ControlClient.ask(
            network.address(leader),
            Map.of(ControlField.OPERATION, ControlField.AUTHORITY_KEY),
            identity,
            trust,
            true,
            AUTHORITY_WITHIN);
    if (!answer.get(ControlField.OUTCOME).equals(ControlField.DONE)) {
      throw new IOException(answer.get(ControlField.WHY));
    }
    take(answer);
    LOG.info("received a new certificate authority from {}", MemberName.id(leader));
  }

  /** From now on the authority of that fingerprint counts alone, if this member has it. */
  synchronized boolean settleAuthority(String fingerprint) throws IOException {
    if (!identity.authority().fingerprint().equals(fingerprint)) {
      return false;
    }
    if (identity.authority().isChanging()) {
      change(MemberIdentity::settled);
      // not at once: who asked for the change through another member is answered on such a one
      var _ = authorityTimer.schedule(network::endOutdated, OUTDATED_SECONDS, TimeUnit.SECONDS);
      LOG.info("the old certificate authority is no longer trusted");
    }
    return true;
  }

  /** Returns the answer of the first that does what is asked. */
  private Optional<ControlMessage> askOthers(Map<String, String> request, Duration atMost) {
    MemberIdentity own = identity;
    for (Map.Entry<String, String> peer : own.peers().entrySet()) {
      if (peer.getKey().equals(own.id())) {
        continue;
      }
      String why;
      try {
        ControlMessage answer =
            ControlClient.ask(peer.getValue(), request, own, trust, false, atMost);
        if (answer.get(ControlField.OUTCOME).equals(ControlField.DONE)) {
          return Optional.of(answer);
        }
        why = answer.get(ControlField.WHY);
      } catch (IOException e) {
        why = FailureText.of(e);
      }
      LOG.info(
          "{} did not complete the {} request: {}",
          peer.getKey(),
          request.get(ControlField.OPERATION),
          why);
    }
    return Optional.empty();
  }

  /** The record says where the others are, for the next start and for commands. */
  private void keepAddresses() throws IOException {
    GroupView view = running.replicator().group().view();
    if (view.member(view.self()).isEmpty()) {
      return;
    }
    keepVoters(view);
    if (view.members().size() < 2) {
      return;
    }
    Map<String, String> now = new LinkedHashMap<>();
    for (GroupMember member : view.members()) {
      if (PeerAddress.isValid(member.address())) {
        now.put(MemberName.id(member.name()), member.address());
      }
    }
    now.put(identity.id(), identity.address());
    for (Map.Entry<String, String> expected : options.peers().entrySet()) {
      if (!GroupEntry.isAmong(now, expected.getValue())) {
        now.putIfAbsent(expected.getKey(), expected.getValue());
      }
    }
    if (!now.equals(identity.peers())) {
      keep(own -> own.withPeers(now));
    }
  }

  private void keepVoters(GroupView view) throws IOException {
    List<String> voters =
        view.members().stream().map(member -> MemberName.id(member.name())).sorted().toList();
    if (!voters.equals(identity.voters())) {
      keep(own -> own.withVoters(voters));
    }
  }

  /** Makes a new key and certificate; new connections are made with them. */
  synchronized void renew() throws IOException {
    if (identity.authorityKey().isEmpty()) {
      throw new IOException("the controller is waiting for the certificate authority's key");
    }
    change(own -> own.renewed(Instant.now()));
    LOG.info(
        "renewed this controller's certificate, valid until {}",
        identity.certificate().getNotAfter());
  }

  /**
   * This controller is about to stop: if it leads, another does from now on, and clients need not
   * wait for its absence to be noticed. Blocks for a few seconds at most.
   */
  public void handOver() {
    Running now = running;
    if (now != null) {
      now.operations().handOver();
    }
  }

  /**
   * Asks the leader to hand the lead to this member.
   *
   * @return whether this member leads then
   */
  public CompletionStage<Boolean> takeLead() {
    return CompletableFuture.supplyAsync(this::askForLead, timer);
  }

  private boolean askForLead() {
    GroupView view = running.replicator().group().view();
    if (view.leads() || view.leader().isEmpty()) {
      return view.leads();
    }
    Map<String, String> request =
        Map.of(ControlField.OPERATION, ControlField.TRANSFER, ControlField.ID, identity.id());
    try {
      ControlMessage answer = network.ask(view.leader().get(), request, LEAD_WITHIN);
      if (answer.get(ControlField.OUTCOME).equals(ControlField.DONE)) {
        return true;
      }
      LOG.warn("the leadership transfer was refused: {}", answer.get(ControlField.WHY));
    } catch (IOException e) {
      LOG.info("the leader did not answer the leadership transfer request: {}", FailureText.of(e));
    }
    return running.replicator().group().comesToLead(view.self());
  }

  /** What other members ask this one by {@link #askLeader} is answered by {@code questions}. */
  public void answerMembers(Function<byte[], CompletionStage<byte[]>> questions) {
    network
        .requests()
        .answer((member, question) ->
            running.replicator().group().view().member(member).isEmpty()
                ? CompletableFuture.failedStage(new IOException(member + " is not a member"))
                : questions.apply(question));
  }

  /**
   * What an administrator asks through a {@link baton.controller.replication.control.GroupSession}
   * is answered by {@code asked}.
   */
  public void answerAdministrators(Function<byte[], CompletionStage<byte[]>> asked) {
    network.requests().answerAdministrators(asked);
  }

  /**
   * Asks the member that leads.
   *
   * @return its answer, which fails when there is none within a second; empty when this member
   *     leads, or none
   */
  public Optional<CompletionStage<byte[]>> askLeader(byte[] question) {
    GroupView view = running.replicator().group().view();
    return view.leads()
        ? Optional.empty()
        : view.leader()
            .map(leader -> network.call(leader, Frame.Kind.QUESTION, question, QUESTION_WITHIN));
  }

  /**
   * Returns the newest format of the log that each member knows; the first one while a member does
   * not answer. Blocks.
   */
  public Format formatKnownToAll() {
    Format known = Format.newest();
    for (String member : others()) {
      Format its = formatKnownTo(member);
      known = known.atLeast(its) ? its : known;
    }
    return known;
  }

  private Format formatKnownTo(String member) {
    try {
      String format = probe(member, ControlField.FORMAT);
      // one that says nothing is of the first release
      return format.isEmpty() ? Format.V1 : Format.upTo(Long.parseLong(format));
    } catch (IOException | NumberFormatException e) {
      LOG.debug("{} did not report its supported log format", member, e);
      return Format.V1;
    }
  }

  /** Returns the names of the other members. */
  List<String> others() {
    GroupView view = running.replicator().group().view();
    return view.members().stream()
        .map(GroupMember::name)
        .filter(member -> !member.equals(view.self()))
        .toList();
  }

  /** Returns what a member says of itself; nothing when it is of a version that does not. */
  String probe(String member, String field) throws IOException {
    Map<String, String> request = Map.of(ControlField.OPERATION, ControlField.PROBE);
    ControlMessage answer = network.ask(member, request, QUESTION_WITHIN);
    confDifferences.put(member, answer.get(ControlField.CONF));
    return answer.get(field);
  }

  /** Returns who belongs to the group, who leads, and how far they are; names and values. */
  public Map<String, String> status() {
    GroupView view = running.replicator().group().view();
    Map<String, String> all = GroupStatus.of(identity, view, failover, this::confDifference);
    all.putAll(cluster.get());
    return all;
  }

  /**
   * As {@link #status()}, from the leader, which alone knows every member's lag. If the leader does
   * not answer within a second, this member's own. Blocks.
   */
  public Map<String, String> leaderStatus() {
    GroupView view = running.replicator().group().view();
    if (view.leads() || view.leader().isEmpty()) {
      return status();
    }
    try {
      Map<String, String> question = Map.of(ControlField.OPERATION, ControlField.STATUS);
      ControlMessage answer = network.ask(view.leader().get(), question, QUESTION_WITHIN);
      return answer.get(ControlField.OUTCOME).equals(ControlField.DONE)
          ? answer.fields()
          : status();
    } catch (IOException silent) {
      return status();
    }
  }

  /** What is asked about machines is answered by that. */
  public void answerMachines(MachineHost host) {
    machines = host;
  }

  MachineHost machines() {
    return machines;
  }

  private String confDifference(String member) {
    return member.equals(identity.name())
        ? confDifference()
        : confDifferences.getOrDefault(member, "");
  }

  /** Where slurm.conf here differs from what is in force; empty if it does not. */
  String confDifference() {
    return confDifference.get();
  }

  /** Who tells that. */
  public void tellOfConfiguration(Supplier<String> difference) {
    confDifference = difference;
  }

  /** Whether this member accepts Slurm's clients now. */
  boolean hasOpenPorts() {
    return openPorts.getAsBoolean();
  }

  /** Who tells that. */
  public void tellOfPorts(BooleanSupplier areOpen) {
    openPorts = areOpen;
  }

  /** What the status tells of the cluster, beside the group. */
  public void tellOfCluster(Supplier<Map<String, String>> more) {
    cluster = more;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    authorityTimer.shutdownNow();
    network.close();
  }

  /** Measures how long nobody led before this member did. */
  private final class LeadWatch<S, D> implements StateFollower<S, D> {
    @Override
    public void loaded(StateAt<S> current) {}

    @Override
    public void changed(StateAt<S> current, List<D> deltas) {}

    @Override
    public void leading(long term) {
      long heard = network.requests().leaderHeardNanos();
      if (heard == 0) {
        LOG.info("became leader in term {}", term);
        return;
      }
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heard);
      failover = new GroupStatus.Failover(Instant.now(), millis);
      LOG.info(
          "became leader in term {}; last contact with the previous leader was {} ms ago",
          term,
          millis);
    }
  }
}
