package baton.controller.dispatch.jobcomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.script.ProcessScripts;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.journal.StateCodec;
import baton.controller.journal.WorkerContext;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.process.OwnSession;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.type.JobId;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Records reach an Elasticsearch server of the test's own, in order and once, whatever fails. */
class JobCompAgentTest {
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Map<String, String> documents = Collections.synchronizedMap(new LinkedHashMap<>());
  private final AtomicInteger requests = new AtomicInteger();
  private final JobCompSinks sinks =
      new JobCompSinks(
          new ProcessScripts(Runnable::run, null, program -> OwnSession.of(program).start()),
          null,
          new SinkHost(key -> this.ownUrl, null, null));
  private volatile int failure;
  private volatile String authorization;
  private HttpServer server;
  private String url;
  private String ownUrl;
  private int sinksMade;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::index);
    server.start();
    url = "http://127.0.0.1:" + server.getAddress().getPort() + "/slurm/_doc";
    ownUrl = url.replace("//", "//slurm:p%40ss+@");
    configure("jobcomp/elasticsearch");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void index(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    authorization = exchange.getRequestHeaders().getFirst("Authorization");
    JsonNode document = new ObjectMapper().readTree(exchange.getRequestBody());
    String name = document.get("job_name").asString();
    boolean isBad = name.equals("bad");
    int status = isBad ? 400 : failure;
    if (status == 0) {
      status = documents.putIfAbsent(exchange.getRequestURI().getPath(), name) == null ? 201 : 409;
    }
    byte[] answer = (isBad ? "document_parsing_exception" : "{}").getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  private void configure(String type) {
    List<Parameter> keys =
        List.of(
            Parameter.builder().name("JobCompType").value(type).build(),
            Parameter.builder().name("JobCompLoc").value(url).build());
    ClusterConfig config =
        Fixture.withNodes(1).state().config().toBuilder().parameters(keys).build();
    log.apply(Configure.builder().time(log.now()).config(config).build());
  }

  private JobCompAgent newLeader() {
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), time::monotonicNanos);
    return new JobCompAgent(
        new WorkerContext(log, time, quarantine),
        config -> {
          sinksMade++;
          return sinks.of(config);
        },
        record -> CompletedJob.of(record, null),
        Runnable::run);
  }

  private void cancel(JobRequest.Builder request) {
    SubmitJob submit =
        SubmitJob.builder().time(log.now()).caller(Fixture.ALICE).request(request.build()).build();
    JobId id = ((Reply.JobAccepted) log.apply(submit)).jobId();
    log.apply(
        SignalJob.builder().time(log.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());
  }

  private void cancel(String... names) {
    Stream.of(names).forEach(name -> cancel(Fixture.batch().name(name)));
  }

  private void assertDelivered(String... names) {
    assertEquals(List.of(names), List.copyOf(documents.values()));
    assertTrue(log.state().jobCompRecords().isEmpty());
    assertEquals(0, log.state().facts().jobCompBytes());
  }

  @Test
  void recordsWaitForAServerThatFails() {
    JobCompAgent agent = newLeader();
    cancel("a", "b");
    for (int status : List.of(503, 401, 400)) {
      failure = status;
      agent.doWork();
      agent.doWork();
      time.pass(Duration.ofSeconds(30));
    }
    assertEquals(3, agent.failures());
    failure = 0;
    agent.doWork();
    assertDelivered("a", "b");
    assertEquals("Basic c2x1cm06cEBzcys=", authorization);
  }

  @Test
  void aDeliveryThatWasNotCommittedIsRecognized() {
    cancel("a", "b");
    log.refuse(true);
    JobCompAgent first = newLeader();
    first.doWork();
    first.doWork();
    assertEquals(2, requests.get(), "the same leader only repeats its commit");
    log.refuse(false);
    cancel("c");
    newLeader().doWork();
    assertDelivered("a", "b", "c");
  }

  @Test
  void aDocumentThatCannotBeParsedHoldsNoOtherUp() {
    cancel("a", "bad", "b");
    newLeader().doWork();
    assertDelivered("a", "b");
    assertEquals(1, log.state().facts().jobCompRefused());
  }

  @Test
  void aNewNodeLeavesTheSinkOpen() {
    JobCompAgent agent = newLeader();
    agent.doWork();
    ClusterConfig grown =
        Fixture.withNodes(2).state().config().toBuilder()
            .parameters(log.state().config().parameters())
            .build();
    log.apply(Configure.builder().time(log.now()).config(grown).build());
    assertEquals(2, log.state().config().nodes().size());
    agent.doWork();
    cancel("a");
    agent.doWork();
    assertDelivered("a");
    assertEquals(1, sinksMade);
    url += "/other";
    configure("jobcomp/elasticsearch");
    agent.doWork();
    assertEquals(2, sinksMade);
    agent.reopen();
    agent.doWork();
    assertEquals(3, sinksMade);
  }

  @Test
  void aFollowerSendsNothing() {
    cancel("a");
    log.lead(false);
    newLeader().doWork();
    assertEquals(0, requests.get());
  }

  @Test
  void withoutAPluginRecordsAreDiscarded() {
    cancel("a");
    configure("jobcomp/none");
    cancel("b");
    newLeader().doWork();
    assertDelivered();
    assertEquals(1, log.state().facts().jobCompRefused());
  }

  @Test
  void aFullQueueDropsRecordsAndStillEndsJobs() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(any -> log.state().config().toBuilder());
    cluster.show(state -> state.with(state.facts().toBuilder().jobCompBytes(128L << 20).build()));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.end(id, 0);
    assertEquals(JobState.COMPLETE, cluster.job(id).state());
    assertEquals(1, cluster.state().facts().jobCompDropped());
    assertTrue(cluster.state().jobCompRecords().isEmpty());
  }

  @Test
  void aSnapshotKeepsRecordsAndTheirScripts() throws IOException {
    cancel("a");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    StateCodec.write(log.state(), bytes);
    ClusterState read = StateCodec.read(new ByteArrayInputStream(bytes.toByteArray()));
    assertEquals(log.state().jobCompRecords(), read.jobCompRecords());
    assertEquals(
        List.of(BlobId.of("00")), new ReplicatedCluster().blobs(read.without(JobId.of(1))));
  }

  @Test
  void credentialsForAnotherPlaceAreNotSent() {
    ownUrl = ownUrl.replace("/slurm/", "/other/");
    cancel("a");
    newLeader().doWork();
    assertDelivered("a");
    assertNull(authorization);
  }

  @Test
  void credentialsAreNotReplicated(@TempDir Path directory) throws Exception {
    String conf =
        "ClusterName=c\nSlurmctldHost=localhost\nNodeName=n1\nPartitionName=p\nJobCompLoc=";
    Map<String, String> replicated =
        Map.of(
            "https://u:secret@es/slurm/_doc", "https://es/slurm/_doc",
            "HTTP://token@es", "HTTP://es",
            "u:se@cret@es:9200/a@b", "es:9200/a@b",
            "http://es:9200/a@b", "http://es:9200/a@b",
            "/var/log/a:b@c", "/var/log/a:b@c",
            "data@base", "data@base");
    for (Map.Entry<String, String> one : replicated.entrySet()) {
      Path file = Files.writeString(directory.resolve("slurm.conf"), conf + one.getKey() + "\n");
      ClusterConfig config = LoadedConfiguration.read(file, "22.05.8").config();
      assertEquals(one.getValue(), JobCompSettings.LOCATION.in(config));
    }
  }

  @Test
  void aProgramThatCannotBeStartedCostsNoRecord(@TempDir Path directory) throws IOException {
    Path program = Files.writeString(directory.resolve("record"), "#!/no/such/shell\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    url = program.toString();
    configure("jobcomp/script");
    cancel(Fixture.batch().name("a"));
    cancel(Fixture.batch().standardInput("/w".repeat(100_000)));
    JobCompAgent agent = newLeader();
    agent.doWork();
    assertEquals(2, log.state().jobCompRecords().size());
    Files.writeString(program, "#!/bin/sh\n");
    time.pass(Duration.ofSeconds(30));
    agent.doWork();
    assertDelivered();
    assertEquals(1, log.state().facts().jobCompRefused(), "one environment is too large");
  }

  /** Each is a working binary with one name changed. */
  @ParameterizedTest
  @CsvSource({"/ld-, /no-", "libc.so, libq.so", "GLIBC_2., GLIBC_9."})
  void aBinaryThatCannotBeLoadedCostsNoRecord(String name, String missing, @TempDir Path directory)
      throws IOException {
    String binary = Files.readString(Path.of("/bin/true"), StandardCharsets.ISO_8859_1);
    assertRecordsAfterARunOf(binary.replace(name, missing), directory, 1);
  }

  @ParameterizedTest
  @CsvSource({"'#!/usr/bin/env no-such-shell', 1", "'#!/usr/bin/env sh', 0", "'#!/bin/sh', 0"})
  void onlyAScriptThatRanUsesItsRecord(String line, int left, @TempDir Path directory)
      throws IOException {
    assertRecordsAfterARunOf(line + "\nno-such-command\n", directory, left);
  }

  /** Taken for one that never ran, it would run for ever and hold up all other records. */
  @Test
  void aScriptThatASitesOwnEnvRanIsNotRepeated(@TempDir Path directory) throws IOException {
    Path env = Files.writeString(directory.resolve("env"), "#!/bin/sh\nexec sh \"$2\"\n");
    Files.setPosixFilePermissions(env, PosixFilePermissions.fromString("rwx------"));
    assertRecordsAfterARunOf("#!" + env + " site-shell\nno-such-command\n", directory, 0);
  }

  /** As when an upgrade replaces the interpreter during the run. */
  @Test
  void aScriptThatLostItsInterpreterAsItRanIsNotRepeated(@TempDir Path directory)
      throws IOException {
    Path shell = Files.createSymbolicLink(directory.resolve("sh"), Path.of("/bin/sh"));
    assertRecordsAfterARunOf("#!" + shell + "\nrm " + shell + "\nexit 1\n", directory, 0);
  }

  @Test
  void aBinaryForAnotherProcessorCostsNoRecord(@TempDir Path directory) throws IOException {
    char[] binary =
        Files.readString(Path.of("/bin/true"), StandardCharsets.ISO_8859_1).toCharArray();
    binary[18] = 0; // no processor, so no emulator takes it either
    assertRecordsAfterARunOf(new String(binary), directory, 1);
  }

  private void assertRecordsAfterARunOf(String content, Path directory, int left)
      throws IOException {
    Path program =
        Files.writeString(directory.resolve("record"), content, StandardCharsets.ISO_8859_1);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    url = program.toString();
    configure("jobcomp/script");
    cancel("a");
    newLeader().doWork();
    assertEquals(left, log.state().jobCompRecords().size());
  }

  @Test
  void urlsAreReadAsCurlDoes() throws IOException {
    assertEquals(
        "http://es:9200/slurm/job", ElasticsearchUrl.parse("es:9200/slurm/job").of("7").toString());
    ElasticsearchUrl full = ElasticsearchUrl.parse("https://u:secret@es/slurm/_doc/?pipeline=p");
    assertEquals("https://es/slurm/_doc/7?pipeline=p&op_type=create", full.of("7").toString());
    assertFalse(full.toString().contains("secret"));
    for (String wrong :
        List.of("", "ftp://u:secret@es/x", "http://u:secret%@es/x", "http://u:secret/@es")) {
      IOException refused = assertThrows(IOException.class, () -> ElasticsearchUrl.parse(wrong));
      assertFalse(refused.getMessage().contains("secret"));
    }
  }
}
