package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.command.ChangeKeys;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SetMachines;
import baton.controller.command.SubmitJob;
import baton.controller.dispatch.LocalLog;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.SealedSecret;
import baton.controller.model.machine.SiteFiles;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.Hex;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.TemporaryDrain;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What machines and administrators are answered, over a log of one member. */
final class MachineServiceTest {
  private static final String MUNGE_KEY = "the key of the cluster";
  private static final byte[] DIGEST = {1, 2, 3, 4};

  private final Clock clock = new Clock();
  private final LocalLog log = new LocalLog(clock);
  private final OneController controller = new OneController();
  private final MachineService service = new MachineService(log, controller, () -> "", clock);
  private final MachineReconciler reconciler =
      service.reconciler(
          () -> true, new Quarantine(new RecordingFaultHandler(), clock::monotonicNanos));
  private final Map<String, SigningKey> keys = new HashMap<>();
  private final Map<String, SealingKey> sealing = new HashMap<>();

  /** Turned by hand. */
  private static final class Clock implements TimeSource {
    private long seconds = 1_700_000_000;

    @Override
    public Instant now() {
      return Instant.ofEpochSecond(seconds);
    }

    @Override
    public long monotonicNanos() {
      return seconds * 1_000_000_000;
    }
  }

  private static final class OneController implements GroupFacts {
    private PrivateKey authority = Certificates.newKeys().getPrivate();
    private Optional<PrivateKey> former = Optional.empty();

    @Override
    public long term() {
      return 1;
    }

    @Override
    public String id() {
      return "n1";
    }

    @Override
    public List<String> addresses() {
      return List.of("192.0.2.1:6900");
    }

    @Override
    public String authority() {
      return "abcd";
    }

    @Override
    public Optional<PrivateKey> authorityKey() {
      return Optional.of(authority);
    }

    @Override
    public Optional<PrivateKey> formerKey() {
      return former;
    }

    @Override
    public Optional<String> memberOn(Machine machine) {
      return Optional.of("n1").filter(machine.name().value()::equals);
    }
  }

  @BeforeEach
  void isFounded() throws IOException {
    assertDone(
        Map.of(
            ControlField.OPERATION,
            MachineWire.SET,
            MachineWire.MESH,
            "10.99.0.0/16",
            MachineWire.MUNGE_KEY,
            Base64.getEncoder().encodeToString(MUNGE_KEY.getBytes(StandardCharsets.UTF_8))));
  }

  private Map<String, String> assertDone(Map<String, String> request) throws IOException {
    Map<String, String> answer = service.answer(request);
    assertEquals(ControlField.DONE, answer.get(ControlField.OUTCOME), () -> answer.toString());
    return answer;
  }

  private void assertRefused(String why, Map<String, String> request) throws IOException {
    Map<String, String> answer = service.answer(request);
    assertEquals(ControlField.REFUSED, answer.get(ControlField.OUTCOME));
    assertTrue(answer.get(ControlField.WHY).contains(why), answer.get(ControlField.WHY));
  }

  private static Map<String, String> about(String operation, String name, String... more) {
    Map<String, String> request = new HashMap<>();
    request.put(ControlField.OPERATION, operation);
    request.put(MachineWire.NAME, name);
    for (int i = 0; i < more.length; i += 2) {
      request.put(more[i], more[i + 1]);
    }
    return request;
  }

  private Map<String, String> by(String name, String operation, MachineReport report) {
    Map<String, String> request = new HashMap<>();
    request.put(ControlField.OPERATION, operation);
    request.put(ControlField.PROOF, keys.get(name).as(MachineName.of(name)).proof(DIGEST));
    request.put(ControlField.DIGEST, Hex.of(DIGEST));
    request.put(MachineWire.FORMAT, Long.toString(MachineWire.FIRST.value()));
    request.put(MachineWire.BODY, MachineWire.encode(report, MachineWire.FIRST));
    return request;
  }

  private static MachineReport.Builder report(String name) {
    return MachineReport.builder()
        .run("run of " + name)
        .facts(
            MachineFacts.builder().hardware("board of " + name).meshKey("key of " + name).build());
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private Map<String, String> joining(String name, String secret) {
    keys.put(name, SigningKey.generate());
    sealing.put(name, SealingKey.generate());
    Map<String, String> request = by(name, MachineWire.JOIN, report(name).build());
    request.put(MachineWire.TOKEN, secret);
    request.put(MachineWire.IDENTITY, base64(keys.get(name).publicKey()));
    request.put(MachineWire.SEALING, base64(sealing.get(name).publicKey()));
    return request;
  }

  private void join(String name) throws IOException {
    Map<String, String> answer =
        assertDone(about(MachineWire.ADD, name, MachineWire.ROLES, "node"));
    MachineToken token = MachineToken.parse(answer.get(MachineWire.TOKEN)).orElseThrow();
    assertDone(joining(name, token.secret()));
  }

  private MachineOrders tell(String name, MachineReport.Builder report) throws IOException {
    Map<String, String> answer = assertDone(by(name, MachineWire.REPORT, report.build()));
    return MachineWire.orders(answer.get(MachineWire.BODY), MachineWire.FIRST);
  }

  @Test
  void aMachineJoinsAndIsGivenTheKeyOfTheCluster() throws IOException {
    join("n1");
    MachineOrders orders =
        tell(
            "n1",
            report("n1").wants(List.of(GroupSecret.builder().name(Secrets.MUNGE_KEY).build())));
    assertEquals(1, orders.members());
    assertEquals("10.99.0.0/16", orders.settings().mesh());
    assertEquals(List.of(), orders.settings().secrets(), "those are for controllers alone");
    Bytes key = sealing.get("n1").open(orders.secrets().get(0));
    assertEquals(MUNGE_KEY, new String(key.toByteArray(), StandardCharsets.UTF_8));
  }

  @Test
  void aSecretGoesToThoseAloneWhoseRoleNeedsIt() throws IOException {
    assertDone(about(MachineWire.SET, "", MachineWire.K3S_VERSION, "v1"));
    join("n1");
    MachineOrders orders =
        tell(
            "n1",
            report("n1").wants(List.of(GroupSecret.builder().name(Secrets.K3S_TOKEN).build())));
    assertEquals(List.of(), orders.secrets());
  }

  /** With that of servers it could read all that Kubernetes keeps. */
  @Test
  void aMachineThatOnlyRunsPodsGetsATokenOfItsOwn() throws IOException {
    assertDone(about(MachineWire.SET, "", MachineWire.K3S_VERSION, "v1"));
    join("n2");
    join("n3");
    assertDone(about(MachineWire.ROLES_OF, "n2", MachineWire.ROLES, "node,k3s-server"));
    assertDone(about(MachineWire.ROLES_OF, "n3", MachineWire.ROLES, "node,k3s-agent"));
    Map<String, Bytes> ofServer = tokens("n2");
    Map<String, Bytes> ofAgent = tokens("n3");
    assertEquals(Set.of(Secrets.K3S_TOKEN, Secrets.K3S_AGENT_TOKEN), ofServer.keySet());
    assertEquals(Set.of(Secrets.K3S_AGENT_TOKEN), ofAgent.keySet());
    assertEquals(ofServer.get(Secrets.K3S_AGENT_TOKEN), ofAgent.get(Secrets.K3S_AGENT_TOKEN));
    assertNotEquals(ofServer.get(Secrets.K3S_TOKEN), ofAgent.get(Secrets.K3S_AGENT_TOKEN));

    // who was removed has that of agents still
    assertDone(about(MachineWire.ROTATE, "", MachineWire.KEYS, "k3s"));
    Map<String, Bytes> next = tokens("n2");
    assertEquals(ofServer.get(Secrets.K3S_TOKEN), next.get(Secrets.K3S_TOKEN));
    assertNotEquals(ofAgent.get(Secrets.K3S_AGENT_TOKEN), next.get(Secrets.K3S_AGENT_TOKEN));
    assertEquals(next.get(Secrets.K3S_AGENT_TOKEN), tokens("n3").get(Secrets.K3S_AGENT_TOKEN));
  }

  private Map<String, Bytes> tokens(String machine) throws IOException {
    List<GroupSecret> wants =
        Stream.of(Secrets.K3S_TOKEN, Secrets.K3S_AGENT_TOKEN)
            .map(name -> GroupSecret.builder().name(name).build())
            .toList();
    Map<String, Bytes> tokens = new TreeMap<>();
    for (SealedSecret one : tell(machine, report(machine).wants(wants)).secrets()) {
      tokens.put(one.name(), sealing.get(machine).open(one));
    }
    return tokens;
  }

  /** Who has the key of the authority before could read them in any copy of the log. */
  @Test
  void secretsAreSealedAnewWhenTheAuthorityIsReplaced() throws IOException {
    join("n1");
    assertDone(about(MachineWire.SET, "", MachineWire.K3S_VERSION, "v1"));
    tell("n1", report("n1"));
    assertDone(about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge"));
    List<GroupSecret> before = settings().secrets();
    assertEquals(3, before.size());
    PrivateKey old = controller.authority;
    controller.former = Optional.of(old);
    controller.authority = Certificates.newKeys().getPrivate();
    IOException refusal =
        assertThrows(
            IOException.class,
            () -> service.answer(about(MachineWire.SET, "", MachineWire.K3S_DATASTORE, "db")));
    assertTrue(refusal.getMessage().contains("is being replaced"), refusal.getMessage());
    assertEquals(MUNGE_KEY, mungeKey("n1"), "the old key opens them meanwhile");
    assertDone(about(ControlField.MACHINES_SEAL, ""));
    assertDone(about(ControlField.MACHINES_SEAL, ""));
    controller.former = Optional.empty();
    assertEquals(MUNGE_KEY, mungeKey("n1"));
    SecretVault thief = new SecretVault(() -> Optional.of(old), Optional::empty);
    SecretVault members = new SecretVault(() -> Optional.of(controller.authority), Optional::empty);
    for (int i = 0; i < before.size(); i++) {
      GroupSecret anew = settings().secrets().get(i);
      assertEquals(thief.open(before.get(i)), members.open(anew));
      assertThrows(IOException.class, () -> thief.open(anew));
    }
  }

  private String mungeKey(String machine) throws IOException {
    GroupSecret first = GroupSecret.builder().name(Secrets.MUNGE_KEY).generation(1).build();
    SealedSecret sealed = tell(machine, report(machine).wants(List.of(first))).secrets().get(0);
    return new String(sealing.get(machine).open(sealed).toByteArray(), StandardCharsets.UTF_8);
  }

  @Test
  void filesAreDistributedOnlyByAgentsThatKnowThem() throws IOException {
    String large =
        IntStream.range(0, 500)
            .mapToObj(
                i -> "SwitchName=leaf" + i + " Nodes=n[" + 20 * i + "-" + (20 * i + 19) + "]\n")
            .collect(Collectors.joining());
    Map<String, String> set =
        about(
            MachineWire.SET_FILE,
            "topology.conf",
            MachineWire.BODY,
            SiteFiles.pack(large).orElseThrow());
    assertDone(set);
    assertEquals(Optional.of(large), SiteFiles.unpack(settings().siteFiles().get(0).packed()));
    assertRefused("distribute only", about(MachineWire.SET_FILE, "../topology.conf"));
    assertRefused("damaged", about(MachineWire.SET_FILE, "helpers.conf", MachineWire.BODY, "AAAA"));

    join("n1");
    assertEquals(List.of(), tell("n1", report("n1")).settings().siteFiles());
    assertRefused("Upgrade them first: n1", set);
    assertDone(about(MachineWire.SET_FILE, "topology.conf"));
    assertEquals(List.of(), settings().siteFiles());
  }

  @Test
  void anAgentThatWouldNotFollowIsNamedBeforeTheAuthorityIsReplaced() throws IOException {
    join("n1");
    tell("n1", report("n1"));
    assertRefused("Upgrade them first: n1", about(ControlField.MACHINES_READY, ""));
    Map<String, String> newer = by("n1", MachineWire.REPORT, report("n1").build());
    newer.put(MachineWire.AUTHORITY, "abcd");
    assertEquals("abcd", assertDone(newer).get(MachineWire.AUTHORITY));
    assertDone(about(ControlField.MACHINES_READY, ""));
  }

  @Test
  void strangersWriteNothingIntoTheLog() throws IOException {
    join("n1");
    int before = log.commands().size();
    assertRefused("not valid for n2", joining("n2", "no token"));
    assertRefused("does not belong", by("n2", MachineWire.REPORT, report("n2").build()));
    keys.put("n1", SigningKey.generate());
    assertRefused("with this key", by("n1", MachineWire.REPORT, report("n1").build()));
    assertEquals(before, log.commands().size());
  }

  @Test
  void whoAnswersIsNotReplacedByMistake() throws IOException {
    join("n2");
    tell("n2", report("n2"));
    assertRefused("--replace", about(MachineWire.ADD, "n2", MachineWire.ROLES, "node"));
    assertDone(about(MachineWire.ADD, "n2", MachineWire.ROLES, "node", MachineWire.REPLACE, "1"));
    assertRefused("baton cluster remove n1", about(MachineWire.REMOVE, "n1"));
    assertDone(about(MachineWire.REMOVE, "n2"));
    assertRefused("does not belong", by("n2", MachineWire.REPORT, report("n2").build()));
  }

  @Test
  void aKeyIsReplacedByOneThatItSigned() throws IOException {
    join("n1");
    SigningKey old = keys.get("n1");
    SigningKey next = SigningKey.generate();
    tell("n1", report("n1").nextIdentity(next.publicKey()));
    assertRefused("with this key", by("n1", MachineWire.REPORT, report("n1").build()));
    keys.put("n1", next);
    tell("n1", report("n1"));
    assertFalse(old.publicKey().equals(next.publicKey()));
  }

  @Test
  void manyMachinesAreToldInParts() throws IOException {
    for (int i = 0; i < 100; i++) {
      join("m" + i);
    }
    MachineOrders first = tell("m0", report("m0"));
    assertTrue(first.more());
    long seen = first.machines().stream().mapToLong(Machine::changed).max().orElseThrow();
    MachineOrders second = tell("m0", report("m0").knows(seen));
    assertFalse(second.more());
    assertEquals(100, first.machines().size() + second.machines().size());
  }

  @Test
  void largeRecordsComeInSmallerParts() throws IOException {
    String facts = "CPUs=1 Feature=" + "f".repeat(900);
    for (int i = 0; i < 80; i++) {
      MachineReport.Builder report = report("m" + i);
      join("m" + i);
      tell("m" + i, report.facts(report.build().facts().toBuilder().facts(facts).build()));
    }
    long seen = 0;
    int count = 0;
    for (boolean more = true; more; ) {
      MachineReport report =
          report("m79")
              .facts(
                  MachineFacts.builder()
                      .hardware("board of m79")
                      .meshKey("key of m79")
                      .facts(facts)
                      .build())
              .knows(seen)
              .build();
      String body = assertDone(by("m79", MachineWire.REPORT, report)).get(MachineWire.BODY);
      assertTrue(body.length() < 64 << 10, body.length() + " characters");
      MachineOrders orders = MachineWire.orders(body, MachineWire.FIRST);
      seen = orders.machines().stream().mapToLong(Machine::changed).max().orElseThrow();
      count += orders.machines().size();
      more = orders.more();
    }
    assertEquals(80, count);
  }

  private MachineSettings settings() {
    return log.state().machines().settings();
  }

  private static KeyChange at(KeyStep step) {
    return KeyChange.builder().generation(1).step(step).build();
  }

  @Test
  void keysChangeWhenAllAreThroughOrExcused() throws IOException {
    join("n1");
    join("n2");
    tell("n1", report("n1"));
    assertRefused("n2", about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge"));
    tell("n2", report("n2"));
    assertDone(about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge", MachineWire.LINGER, "30"));
    assertEquals(KeyStep.PREPARE, settings().mungeKeys().step());
    tell("n1", report("n1").mungeKeys(at(KeyStep.PREPARE)));
    assertEquals(0, reconciler.doWork(), "n2 is not through");
    tell("n2", report("n2").mungeKeys(at(KeyStep.PREPARE)));
    assertEquals(1, reconciler.doWork());
    assertEquals(KeyStep.ACCEPT, settings().mungeKeys().step());
    // n2 falls silent, and its slurmd may run on
    clock.seconds += 61;
    tell("n1", report("n1").mungeKeys(at(KeyStep.ACCEPT)));
    assertEquals(0, reconciler.doWork());
    assertDone(
        about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge", MachineWire.WITHOUT_SILENT, "1"));
    assertEquals(1, reconciler.doWork());
    tell("n1", report("n1").mungeKeys(at(KeyStep.USE)));
    assertEquals(0, reconciler.doWork(), "the old key is taken for a while");
    clock.seconds += 31;
    tell("n1", report("n1").mungeKeys(at(KeyStep.USE)));
    assertEquals(1, reconciler.doWork());
    assertEquals(KeyStep.SETTLED, settings().mungeKeys().step());
    assertEquals(2, settings().mungeKeys().generation());
  }

  @Test
  void aServerOfKubernetesMovesOnlyWithItsState() throws IOException {
    Map<String, String> wish =
        about(MachineWire.SET, "", MachineWire.K3S_VERSION, "v1", MachineWire.K3S_FOLLOWS, "true");
    String why = "";
    try {
      service.answer(wish);
    } catch (IOException refused) {
      why = refused.getMessage();
    }
    assertTrue(why.contains("--k3s-datastore-file"), why);
    wish.put(MachineWire.K3S_DATASTORE, "postgres://u:p@db/k3s");
    assertDone(wish);
    join("n1");
    server("n2");
    assertEquals(MachineName.of("n2"), settings().k3s().server(), "the leader lacks the role");
    assertDone(about(MachineWire.ROLES_OF, "n1", MachineWire.ROLES, "controller,k3s-server"));
    assertEquals(1, reconciler.doWork());
    assertEquals(MachineName.of("n1"), settings().k3s().server());
  }

  @Test
  void aStepThatCannotBeCommittedIsNotTriedAgainAtOnce() throws IOException {
    join("n1");
    tell("n1", report("n1"));
    assertDone(about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge"));
    tell("n1", report("n1").mungeKeys(at(KeyStep.PREPARE)));
    log.fail(ChangeKeys.class::isInstance);
    assertEquals(0, reconciler.doWork());
    assertEquals(0, reconciler.doWork());
    assertEquals(1, log.failed().size());
    log.fail(command -> false);
    clock.seconds += 2;
    assertEquals(1, reconciler.doWork());
  }

  private Machine machine(String name) {
    return log.state().machines().get(MachineName.of(name)).orElseThrow();
  }

  @Test
  void aNewTokenTakesNoRoleAway() throws IOException {
    join("n1");
    assertDone(about(MachineWire.ROLES_OF, "n1", MachineWire.ROLES, "controller,node"));
    assertRefused(
        "a controller runs on that machine",
        about(MachineWire.ADD, "n1", MachineWire.ROLES, "node"));
    assertDone(
        about(MachineWire.ADD, "n1", MachineWire.ROLES, "node", MachineWire.KEEP_ROLES, "1"));
    assertEquals("controller,node", machine("n1").roles().toString());
  }

  @Test
  void oneTokenLetsEachInvitedMachineInOnce() throws IOException {
    Map<String, String> add =
        about(MachineWire.ADD, "n2", MachineWire.ROLES, "node", MachineWire.VALID_SECONDS, "86400");
    String token = assertDone(add).get(MachineWire.TOKEN);
    add.putAll(Map.of(MachineWire.NAME, "n3", MachineWire.TOKEN, token));
    assertDone(add);
    String secret = MachineToken.parse(token).orElseThrow().secret();
    clock.seconds += 80_000;
    assertDone(joining("n3", secret));
    assertRefused("used already", joining("n3", secret));
    assertRefused("not valid for n4", joining("n4", secret));
    clock.seconds += 80_000;
    assertRefused("good no more", joining("n2", secret));
  }

  private void tellHardware(String facts, String gres) throws IOException {
    tell(
        "n2",
        report("n2")
            .facts(report("n2").build().facts().toBuilder().facts(facts).gres(gres).build()));
  }

  @Test
  void hardwareGrowsByItselfAndShrinksWhenAccepted() throws IOException {
    join("n2");
    tellHardware("CPUs=4 RealMemory=1000", null);
    tellHardware("CPUs=4 RealMemory=2000", "Name=gpu Count=2");
    int commands = log.commands().size();
    tellHardware("CPUs=4 RealMemory=2010", null);
    tellHardware("CPUs=2 RealMemory=1990", "Name=gpu Count=1");
    assertEquals(commands, log.commands().size());
    assertEquals("CPUs=4 RealMemory=1960", HardwareFacts.configured(machine("n2")));
    assertEquals("Name=gpu Count=2", machine("n2").gres());

    assertDone(about(MachineWire.ACCEPT_HARDWARE, "n2"));
    assertEquals("CPUs=2 RealMemory=1990", machine("n2").facts());
    assertEquals("Name=gpu Count=1", machine("n2").gres());
  }

  private Map<String, String> server(String name) throws IOException {
    join(name);
    Map<String, String> answer =
        assertDone(about(MachineWire.ROLES_OF, name, MachineWire.ROLES, "k3s-server"));
    reconciler.doWork();
    return answer;
  }

  private MachineOrders serves(String name, String version) throws IOException {
    MachineCheck ready = MachineCheck.builder().name("k3s").detail("server " + version).build();
    return tell(name, report(name).k3sVersion(version).checks(List.of(ready)));
  }

  private static Map<String, String> version(String version) {
    return about(MachineWire.SET, "", MachineWire.K3S_VERSION, version);
  }

  @Test
  void whatWouldEmptyKubernetesIsRefused() throws IOException {
    assertDone(version("v1.30.4"));
    server("n2");
    serves("n2", "v1.30.4");
    Map<String, String> demote = about(MachineWire.ROLES_OF, "n2", MachineWire.ROLES, "node");
    assertRefused("would start empty", about(MachineWire.SET, "", MachineWire.K3S_DATASTORE, "db"));
    assertRefused("holds Kubernetes' data", about(MachineWire.REMOVE, "n2"));
    assertTrue(server("n3").get(MachineWire.WARNING).contains("odd number"));
    assertRefused("no other server is ready", demote);
    serves("n3", "v1.30.4");
    assertRefused("must leave etcd", about(MachineWire.REMOVE, "n2"));
    assertDone(demote);
  }

  @Test
  void anUpgradeGoesOneReleaseAndOneReadyServerAtATime() throws IOException {
    assertDone(version("v1.30.4"));
    server("n2");
    server("n3");
    serves("n2", "v1.30.4");
    assertRefused("next minor release", version("v1.32.0"));
    assertRefused("next minor release", version("v1.29.0"));
    assertDone(version("v1.31.0"));
    assertRefused("K3s is at v1.30.4", version("v1.32.0"));
    assertFalse(serves("n3", "v1.30.4").changesK3s());
    assertTrue(serves("n2", "v1.30.4").changesK3s());
    tell("n2", report("n2"));
    assertFalse(serves("n3", "v1.30.4").changesK3s(), "the new version has not started on n2");
    assertFalse(tell("n3", report("n3").k3sVersion("v1.30.4")).changesK3s(), "it has no quorum");
    assertTrue(tell("n2", report("n2").k3sVersion("v1.31.0-broken")).changesK3s());
    serves("n2", "v1.31.0");
    assertTrue(serves("n3", "v1.30.4").changesK3s());
  }

  @Test
  void agentsDoNotUpgradeBeforeASilentServer() throws IOException {
    assertDone(version("v1.30.4"));
    server("n2");
    join("n3");
    serves("n2", "v1.30.4");
    assertDone(version("v1.31.0"));
    clock.seconds += 61;
    assertFalse(tell("n3", report("n3").k3sVersion("v1.30.4")).changesK3s());
    serves("n2", "v1.31.0");
    assertTrue(tell("n3", report("n3").k3sVersion("v1.30.4")).changesK3s());
  }

  @Test
  void machinesJoinKubernetesThroughAServerThatHasItsData() throws IOException {
    assertDone(version("v1.30.4"));
    server("n2");
    server("n3");
    clock.seconds += 61;
    reconciler.doWork();
    assertEquals(MachineName.of("n2"), settings().k3s().server());
    serves("n3", "v1.30.4");
    reconciler.doWork();
    assertEquals(MachineName.of("n3"), settings().k3s().server());
  }

  @Test
  void aServerKeepsItsTurnWhenAnEarlierOneFallsBehind() throws IOException {
    assertDone(version("v1.31.0"));
    for (String name : List.of("n2", "n3", "n4")) {
      server(name);
      serves(name, "v1.31.0");
    }
    assertTrue(serves("n3", "v1.31.0 (restart due)").changesK3s());
    assertFalse(tell("n2", report("n2").k3sVersion("v1.31.0 (restart due)")).changesK3s());
    assertFalse(serves("n2", "v1.31.0 (restart due)").changesK3s());
    assertTrue(serves("n3", "v1.31.0 (restart due)").changesK3s());
    serves("n3", "v1.31.0");
    assertTrue(serves("n2", "v1.31.0 (restart due)").changesK3s());
  }

  @Test
  void noServerRestartsWhileTheQuorumNeedsIt() throws IOException {
    assertDone(version("v1.31.0"));
    for (String name : List.of("n2", "n3", "n4")) {
      server(name);
    }
    clock.seconds += 61;
    serves("n3", "v1.30.4");
    assertFalse(serves("n2", "v1.30.4").changesK3s());
    for (String which : List.of("mesh", "k3s")) {
      assertRefused(
          "k3s-server role: n4",
          about(MachineWire.ROTATE, "", MachineWire.KEYS, which, MachineWire.WITHOUT_SILENT, "1"));
    }
    serves("n4", "v1.30.4");
    assertTrue(serves("n2", "v1.30.4").changesK3s());
  }

  @Test
  void theFirstServerDoesNotStayTheFirstWhenItIsReinstalled() throws IOException {
    assertDone(version("v1.30.4"));
    server("n2");
    server("n3");
    serves("n3", "v1.30.4");
    Map<String, String> add = about(MachineWire.ADD, "n2", MachineWire.ROLES, "k3s-server");
    assertRefused("no quorum without n2", add);
    server("n4");
    serves("n4", "v1.30.4");
    String token = assertDone(add).get(MachineWire.TOKEN);
    clock.seconds += 61; // neither of the others is ready any more
    assertDone(joining("n2", MachineToken.parse(token).orElseThrow().secret()));
    assertEquals(MachineName.of("n3"), settings().k3s().server());
  }

  @Test
  void aCommandOfTheLastReleaseCanReadTheStatus() throws IOException {
    join("n1");
    Map<String, String> answer = assertDone(about(MachineWire.STATUS, "", MachineWire.FORMAT, "4"));
    assertEquals("4", answer.get(MachineWire.FORMAT));
    assertEquals(
        1, MachineWire.list(answer.get(MachineWire.BODY), MachineWire.FIRST).machines().size());
  }

  @Test
  void aNodeThatPowersUpIsNotDrained() {
    Node.Builder node = Node.builder().name(NodeName.of("n2"));
    assertTrue(MachineReconciler.mayDrain(node.build()));
    assertFalse(MachineReconciler.mayDrain(node.flags(NodeFlag.POWERING_UP.bit()).build()));
  }

  @Test
  void aDrainIsStillTheLeadersOwnAfterAReboot() {
    Node.Builder node = Node.builder().name(NodeName.of("n2")).flags(NodeFlag.DRAIN.bit());
    assertTrue(
        MachineReconciler.mayResume(
            node.reason("runs pods of Kubernetes : reboot issued").build(), TemporaryDrain.PODS));
    assertFalse(MachineReconciler.mayResume(node.reason("fan").build(), TemporaryDrain.PODS));
  }

  @Test
  void aSilentMachineDoesNotHideANodeWithoutAnAgent() throws IOException {
    log.apply(
        Configure.builder()
            .time(clock.now())
            .config(Fixture.withNodes(7).state().config())
            .start(true)
            .build());
    join("n6");
    clock.seconds += 300;

    assertRefused("n5 n7. Add them", about(MachineWire.ROTATE, "", MachineWire.KEYS, "munge"));
  }

  private void runJobOnN2() throws IOException {
    join("n2");
    tell("n2", report("n2"));
    log.apply(
        Configure.builder()
            .time(clock.now())
            .config(Fixture.withNodes(2).state().config())
            .start(true)
            .build());
    NodeRegistration node =
        Fixture.withNodes(2).state().nodes().require(NodeName.of("n2")).registration().get(0);
    log.apply(NodeRegistered.builder().time(clock.now()).registration(node).build());
    log.apply(
        SubmitJob.builder()
            .time(clock.now())
            .caller(Fixture.ALICE)
            .request(Fixture.batch().requiredNodes("n2").build())
            .build());
    log.apply(Scheduler.plan(log.state(), clock.now(), Budget.unlimited()).toCommand(clock.now()));
  }

  @Test
  void changesThatCouldCutOffRunningJobsNeedForce() throws IOException {
    assertThrows(
        IOException.class,
        () -> service.answer(about(MachineWire.SET, "", MachineWire.PORT, "65535")));
    assertDone(about(MachineWire.SET, "", MachineWire.PORT, "51000", MachineWire.SOURCE, "group"));
    assertThrows(
        IOException.class,
        () ->
            service.answer(
                about(
                    MachineWire.SET,
                    "",
                    MachineWire.SLURM_CONF,
                    "AuthType=auth/slurm",
                    MachineWire.FORCE,
                    "")));
    runJobOnN2();
    assertRefused("run twice", about(MachineWire.SET, "", MachineWire.PORT, "52000"));
    assertRefused(
        "depend on SlurmdPort", about(MachineWire.SET, "", MachineWire.SLURM_CONF, "SlurmdPort=1"));
    assertDone(about(MachineWire.SET, "", MachineWire.PORT, "52000", MachineWire.FORCE, ""));
    join("n3");
    clock.seconds += 61;
    String token =
        assertDone(about(MachineWire.ADD, "n4", MachineWire.ROLES, "controller"))
            .get(MachineWire.TOKEN);
    Map<String, String> joining = joining("n4", MachineToken.parse(token).orElseThrow().secret());
    assertEquals(ControlField.WAIT, service.answer(joining).get(ControlField.OUTCOME));
    assertRefused(
        "n2 runs jobs", about(MachineWire.ROLES_OF, "n3", MachineWire.ROLES, "controller"));
    tell("n2", report("n2"));
    assertDone(joining);
    assertDone(about(MachineWire.ROLES_OF, "n3", MachineWire.ROLES, "controller"));
  }

  @Test
  void theOnlyControllerThatAJobKnowsKeepsItsRole() throws IOException {
    assertDone(about(MachineWire.SET, "", MachineWire.SOURCE, "group"));
    for (String name : List.of("n3", "n4", "n5")) {
      join(name);
    }
    assertDone(about(MachineWire.ROLES_OF, "n3", MachineWire.ROLES, "controller"));
    assertDone(about(MachineWire.ROLES_OF, "n4", MachineWire.ROLES, "controller"));
    clock.seconds += 30;
    runJobOnN2();
    clock.seconds += 1;
    assertDone(about(MachineWire.ROLES_OF, "n5", MachineWire.ROLES, "controller"));
    assertDone(about(MachineWire.ROLES_OF, "n3", MachineWire.ROLES, "login"));

    String why = "only to the controller on n4, and could run twice without it: 1.";
    assertRefused(why, about(MachineWire.ROLES_OF, "n4", MachineWire.ROLES, "login"));
    assertRefused(why, about(MachineWire.REMOVE, "n4"));
    assertDone(about(MachineWire.ROLES_OF, "n5", MachineWire.ROLES, "login"));
    assertDone(about(MachineWire.REMOVE, "n4", MachineWire.FORCE, ""));
  }

  @Test
  void aRefusalNamesOnlySomeOfManySilentMachines() throws IOException {
    for (int i = 10; i < 35; i++) {
      join("n" + i);
    }
    assertRefused("n28 n29 and 5 more.", about(MachineWire.ROTATE, "", MachineWire.KEYS, "mesh"));
  }

  @Test
  void aMachineWithAJobThatARestoreSparedIsNotRemoved() throws IOException {
    join("n2");
    log.apply(
        Configure.builder()
            .time(clock.now())
            .config(Fixture.withNodes(2).state().config())
            .start(true)
            .build());
    log.apply(RestoreCluster.builder().time(clock.now()).idsSkipped(100).build());
    NodeRegistration node =
        Fixture.withNodes(2)
            .state()
            .nodes()
            .require(NodeName.of("n2"))
            .registration()
            .get(0)
            .toBuilder()
            .runningSteps(List.of(RunningStep.builder().jobId(JobId.of(7)).build()))
            .build();
    log.apply(NodeRegistered.builder().time(clock.now()).registration(node).build());
    assertRefused("squeue does not show", about(MachineWire.REMOVE, "n2"));
  }

  @Test
  void otherHardwareDoesNotReplaceAMachineThatRunsJobs() throws IOException {
    runJobOnN2();
    String token =
        assertDone(about(MachineWire.ADD, "n2", MachineWire.ROLES, "node", MachineWire.REPLACE, ""))
            .get(MachineWire.TOKEN);
    Map<String, String> other = joining("n2", MachineToken.parse(token).orElseThrow().secret());
    other.put(MachineWire.BODY, MachineWire.encode(report("spare").build(), MachineWire.FIRST));

    assertRefused("would be killed", about(MachineWire.REMOVE, "n2"));
    assertRefused("would run twice", other);
    clock.seconds += 61;
    assertDone(other);
  }

  @Test
  void aBackupsLinesApplyOnlyIfNoMachineHasSurvived() throws IOException {
    join("n2");
    MachineSettings plain = log.state().machines().settings();
    log.apply(SetMachines.builder().time(clock.now()).slurmConf("MinJobAge=9").build());
    Machines backup = log.state().machines();
    assertEquals(plain, RestoredMachines.withSiteLines(plain, backup.members(), backup));

    join("n2");
    assertEquals(
        "MinJobAge=9",
        RestoredMachines.withSiteLines(plain, log.state().machines().members(), backup)
            .slurmConf());
  }

  @Test
  void aClusterThatWasCreatedAgainMustNotReplaceTheSitesSlurmConf() throws IOException {
    join("n2");
    Machines backup = log.state().machines();
    MachineSettings generated = backup.settings().toBuilder().source(ConfSource.GROUP).build();
    assertFalse(RestoredMachines.replacesSiteConf(generated, backup.members(), backup));

    join("n2");
    assertTrue(
        RestoredMachines.replacesSiteConf(generated, log.state().machines().members(), backup));
  }

  @Test
  void aReturnToGeneratedFilesNeedsAReload() throws IOException {
    log.submit(
            SetMachines.builder()
                .time(clock.now())
                .source(ConfSource.SITE)
                .confInForce("old")
                .build())
        .toCompletableFuture()
        .join();
    assertDone(Map.of(ControlField.OPERATION, MachineWire.SET, MachineWire.SOURCE, "group"));
    assertEquals("", log.state().machines().settings().confInForce());
  }

  @Test
  void aLeaderWithoutItsAgentBlamesNoLiveNode() throws IOException {
    AtomicInteger transfers = new AtomicInteger();
    MeshWatch watch = service.meshWatch(transfers::incrementAndGet);
    for (String name : List.of("n1", "n2")) {
      join(name);
      assertDone(about(MachineWire.ROLES_OF, name, MachineWire.ROLES, "controller,node"));
    }
    log.apply(
        Configure.builder()
            .time(clock.now())
            .config(Fixture.withNodes(2).state().config())
            .start(true)
            .build());
    NodeName n2 = NodeName.of("n2");
    clock.seconds += 1;
    log.apply(
        NodesSilent.builder()
            .time(clock.now())
            .nodes(List.of(NodeSilence.builder().node(n2).askedTime(clock.now()).build()))
            .build());
    Node silent = log.state().nodes().require(n2);
    assertTrue(watch.mayHide(silent), "a new leader knows nothing yet");
    reportAfterAMinute(watch, "n2");
    assertTrue(watch.mayHide(silent));
    assertEquals(1, transfers.get());
    reportAfterAMinute(watch);
    assertFalse(watch.mayHide(silent), "the node's machine is off");
    reportAfterAMinute(watch, "n1", "n2");
    assertFalse(watch.mayHide(silent), "the mesh is current");
    clock.seconds += 25;
    watch.doWork();
    assertTrue(watch.mayHide(silent), "the leader's agent is late");
    assertEquals(1, transfers.get());
    reportAfterAMinute(watch, "n1", "n2");
    assertFalse(watch.mayHide(silent));
    tell(
        "n1",
        report("n1")
            .checks(
                List.of(
                    MachineCheck.builder()
                        .name("mesh")
                        .state(CheckState.FAILED)
                        .detail("disk full")
                        .build())));
    clock.seconds += 5;
    watch.doWork();
    assertTrue(watch.mayHide(silent));
  }

  private void reportAfterAMinute(MeshWatch watch, String... names) throws IOException {
    clock.seconds += 61;
    for (String name : names) {
      tell(name, report(name));
    }
    watch.doWork();
  }

  @Test
  void agentsOfALargeClusterReportBeforeTheyCountAsSilent() {
    Machines many = Machines.NONE;
    for (int i = 0; i < 7000; i++) {
      many =
          many.with(
              Machine.builder().name(MachineName.of("n" + i)).identity(Bytes.of((byte) 1)).build());
    }
    assertTrue(MachineOrdering.againMillis(many) < MachineReports.SILENT.toMillis());
  }

  @Test
  void aNodeTakesNoJobsWhileItsReloadWaits() throws IOException {
    assertDone(about(MachineWire.SET, "", MachineWire.SOURCE, "group"));
    runJobOnN2();
    MachineCheck waits =
        MachineCheck.builder()
            .name(MachineWire.RELOAD_CHECK)
            .state(CheckState.WARNING)
            .detail("prolog")
            .build();
    List<MachineCheck> done = List.of(waits.toBuilder().name("slurmd").build());
    List<MachineCheck> justStarted = List.of();
    for (List<MachineCheck> checks : List.of(List.of(waits), justStarted, done)) {
      tell("n2", report("n2").checks(checks));
      clock.seconds += 3;
      reconciler.doWork();
      assertEquals(
          !checks.equals(done),
          NodeLifecycle.has(log.state().nodes().require(NodeName.of("n2")), NodeFlag.DRAIN));
    }
  }
}
