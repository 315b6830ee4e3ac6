package baton.controller.web.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.ShardedNode;
import baton.controller.clock.TimeSource;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.journal.ClusterClock;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.tally.Tallies;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Login;
import baton.controller.web.Viewer;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.message.StatisticsResponse;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class MetricsEndpointsTest implements MetricsEndpoints.Host {
  private static final List<String> FAMILIES =
      List.of(
          "cluster",
          "jobs",
          "jobs-users-accts",
          "nodes",
          "partitions",
          "scheduler",
          "vpenso",
          "sckyzo",
          "rivosinc",
          "slinky",
          "jontk",
          "oci",
          "cyclecloud",
          "soperator");

  private final Fixture cluster = Fixture.withNodes(2);
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private final HttpRoutes routes = new HttpRoutes();
  private final MetricsEndpoints endpoints;
  private Viewer viewer = Viewer.ANONYMOUS;
  private HttpRequest.Port port = HttpRequest.Port.HTTP;
  private boolean leads = true;
  private boolean hasQuorum = true;

  MetricsEndpointsTest() {
    Quarantine quarantine = new Quarantine(faults, System::nanoTime);
    RpcContext context =
        new RpcContext(
            null,
            cluster::state,
            null,
            null,
            null,
            new Names(),
            new ClusterClock(TimeSource.system()),
            quarantine);
    Login login = request -> CompletableFuture.completedStage(viewer);
    endpoints = new MetricsEndpoints(context, new Tallies(), login, this, Runnable::run);
    endpoints.register(routes);
    cluster.accepted(Fixture.batch().userName("alice").account("physics").minCpus(2).taskCount(2));
    cluster.schedule();
    cluster.accepted(Fixture.batch().userName("alice").account("physics").arrayIndexes("1-5"));
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
  }

  @Test
  void standbyHasNoFiguresOfTheCluster() throws IOException {
    cluster.show(
        state -> state.with(state.facts().toBuilder().ownership(Ownership.STANDBY).build()));

    for (String family : FAMILIES) {
      assertEquals("", text(get(family)), family);
    }
    assertEquals(
        "", endpoints.openFigures(request("/metrics", Map.of())).toCompletableFuture().join());
  }

  @Test
  void eachFamilyCountsInItsOwnWay() throws IOException {
    assertHas("cluster", "baton_cluster_cpus{state=\"unavailable\"} 4");
    assertHas("cluster", "baton_user_job_cpus{user=\"alice\",state=\"running\"} 2");
    assertHas("jobs", "slurm_jobs 6");
    assertHas("jobs-users-accts", "slurm_user_jobs{username=\"alice\"} 2");
    assertHas("nodes", "slurm_nodes_idle 1");
    assertHas("partitions", "slurm_partition_jobs_pending{partition=\"main\"} 5");
    assertHas("vpenso", "slurm_nodes_idle 0");
    assertHas("vpenso", "slurm_queue_pending 5");
    assertHas("sckyzo", "slurm_queue_running{user=\"alice\",partition=\"main\"} 1");
    assertHas("rivosinc", "slurm_node_count_per_state{state=\"mix\"} 1");
    assertHas("slinky", "slurm_nodes_mixed_total 1");
    assertHas("soperator", "slurm_node_job{job_id=\"1\",node_name=\"n1\"} 1");
    assertHas("jontk", "slurm_node_cpus_allocated{node=\"n1\",partition=\"main\"} 2");
    assertHas("oci", "slurm_alloc_nodes_user_count{user=\"alice\"} 1");
    assertHas("oci", "slurm_node_state_count{state=\"DRAIN\"} 1");
    assertHas(
        "cyclecloud",
        "sinfo_partition_nodes_state{partition=\"main\",state=\"drained\","
            + "reason=\"by hand\",node_list=\"n2\"} 1");
  }

  @Test
  void aPendingArrayIsItsTasksOnlyWhereTheExporterExpandsIt() throws IOException {
    assertHas("rivosinc", "slurm_user_state_total{username=\"alice\",state=\"PENDING\"} 5");
    assertHas("rivosinc", "slurm_account_job_state_total{account=\"physics\",state=\"PENDING\"} 5");
    assertHas(
        "rivosinc", "slurm_partition_job_state_total{partition=\"main\",state=\"PENDING\"} 5");
    assertMatches("rivosinc", "slurm_pending_reason_total.* 5");
    assertHas("vpenso", "slurm_cores_pending 5");
    assertHas("sckyzo", "slurm_jobs_pending 1");
    assertHas("sckyzo", "slurm_jobs_cores_pending 1");
    assertHas("sckyzo", "slurm_user_jobs_pending{user=\"alice\"} 5");
    assertMatches("soperator", "slurm_job_info.*array_job_id=\"2\",array_task_id=\"1-5\".*");
  }

  @Test
  void aJobForSeveralPartitionsCountsInEachOrUnderTheirList() throws IOException {
    Job job = cluster.job(cluster.accepted(Fixture.batch().userName("bob")));
    List<PartitionName> both = List.of(PartitionName.of("main"), PartitionName.of("gpu"));
    JobRequest request = job.request().toBuilder().partitions(both).build();
    cluster.show(state -> state.with(job.toBuilder().request(request).build()));

    for (String name : List.of("queue", "cores")) {
      assertMatches("sckyzo", "slurm_" + name + "_pending.*bob.*partition=\"main\".* 1");
      assertMatches("sckyzo", "slurm_" + name + "_pending.*bob.*partition=\"gpu\".* 1");
    }
    assertHas("sckyzo", "slurm_jobs_pending 2");
    for (String family : List.of("rivosinc", "cyclecloud", "jontk", "soperator")) {
      assertMatches(family, ".*partition=\"main,gpu\".* 1");
    }
    assertHas("cyclecloud", "squeue_partition_jobs_state{partition=\"main\",state=\"pending\"} 1");
  }

  @Test
  void aNodeThatIsSwitchedOffIsNeitherPlainIdleNorUnavailable() throws IOException {
    showFlags(
        "n2", NodeFlag.POWERED_DOWN.bit() | NodeFlag.NO_RESPOND.bit() | NodeFlag.RESERVED.bit());

    assertHas("rivosinc", "slurm_node_count_per_state{state=\"idle~\"} 1");
    assertHas("vpenso", "slurm_node_status{node=\"n2\",status=\"idle~\"} 1");
    assertHas("vpenso", "slurm_nodes_idle 1");
    assertMatches("cyclecloud", ".*state=\"powered_off\".* 1");
    assertFalse(text(get("soperator")).contains("is_unavailable"));
  }

  @Test
  void cycleCloudNamesANodeByTheSuffixThatSinfoShows() throws IOException {
    showFlags("n2", NodeFlag.REBOOT_REQUESTED.bit());

    assertMatches("cyclecloud", ".*state=\"reboot\".*n2.* 1");
    assertMatches("cyclecloud", ".*state=\"mixed\",reason=\"none\".* 1");
  }

  @Test
  void soperatorGivesTheBaseStateOfAJob() throws IOException {
    Job job = cluster.job(JobId.of(1));
    cluster.show(
        state -> state.with(job.toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build()));

    assertMatches("soperator", "slurm_job_info.job_id=\"1\",job_state=\"RUNNING\".*");
  }

  @Test
  void aUserWhoOnlyWaitsHasNoSeriesOfRunningJobs() throws IOException {
    cluster.accepted(Fixture.batch().userName("bob"));

    assertHas("sckyzo", "slurm_user_jobs_pending{user=\"bob\"} 1");
    assertFalse(text(get("sckyzo")).contains("slurm_user_jobs_running{user=\"bob\"}"));
  }

  @Test
  void cpusGpusAndFeaturesAreThoseOfSinfo() throws IOException {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(1, nodes.get(1).toBuilder().coreSpecCount(1).gres("gpu:2").features("b,a").build());
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config -> config.nodes(nodes).parameters(List.of(types)));
    showFlags("n2", NodeFlag.RESERVED.bit());

    assertHas("cluster", "baton_cluster_cpus{state=\"idle\"} 5");
    assertHas("vpenso", "slurm_cpus_total 8");
    assertHas("rivosinc", "slurm_cpus_total 8");
    assertHas("slinky", "slurm_partition_nodes_cpus_total{partition=\"main\"} 8");
    assertMatches("sckyzo", "slurm_nodes_resv.*active_feature_set=\"a,b\". 1");
    assertHas("sckyzo", "slurm_gpus_other 2");
    assertHas("vpenso", "slurm_gpus_idle 2");
  }

  @Test
  void onlyWhatHappensBetweenScrapesIsCountedAndOnlyOnce() throws IOException {
    assertFalse(text(get("soperator")).contains("fails_total"), "n2 was drained before");
    assertFalse(text(get("cyclecloud")).contains("sacct_"));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    assertHas("soperator", "slurm_node_draining_duration_seconds_count 0.0");
    cluster.end(JobId.of(1), 0);
    for (int scrape = 0; scrape < 2; scrape++) {
      assertHas("soperator", "slurm_node_draining_duration_seconds_count 1.0");
      assertHas(
          "cyclecloud", "sacct_terminal_jobs_total{partition=\"main\",state=\"completed\"} 1.0");
    }
    List<String> fails =
        text(get("soperator")).lines().filter(line -> line.startsWith("slurm_node_fails")).toList();
    assertEquals(1, fails.size());
    assertTrue(fails.get(0).matches(".*node_name=\"n1\".* 1\\.0"), fails.get(0));
  }

  @Test
  void aGpuWithAShardInUseIsAllocatedOnlyInBatonsOwnFigures() throws IOException {
    ShardedNode.use(cluster, "0x14");
    cluster.accepted(Fixture.batch().tresPerNode("gres:shard:1"));
    cluster.schedule();

    assertTrue(open().contains("baton_cluster_gpus{state=\"allocated\"} 1\n"), open());
    assertTrue(open().contains("baton_cluster_gpus{state=\"idle\"} 1\n"), open());
    assertHas("vpenso", "slurm_gpus_idle 2");
  }

  @Test
  void onlyPrivateDataHidesTheNamesOfPartitions() {
    Partition main = cluster.state().partitions().values().iterator().next();
    cluster.show(state -> state.with(main.toBuilder().flags(PartitionFlag.HIDDEN.bit()).build()));
    assertTrue(open().contains("partition=\"main\""), "as sinfo --all shows it to anybody");
    cluster.configure(config -> config.privateData(PrivateDataFlag.PARTITIONS.bit()));
    assertFalse(open().contains("partition"));
  }

  @Test
  void hostileNamesStayLabelsAndNoSeriesComesTwice() throws IOException {
    for (String name : List.of("a\"} 1\nb\\", "x".repeat(200) + 1, "x".repeat(200) + 2)) {
      cluster.accepted(Fixture.batch().name(name).account(name));
    }
    assertHas("vpenso", "slurm_account_jobs_pending{account=\"a\\\"} 1\\nb\\\\\"} 1");
    assertHas("vpenso", "slurm_account_jobs_pending{account=\"" + "x".repeat(128) + "\"} 2");
    for (String family : FAMILIES) {
      Set<String> series = new HashSet<>();
      for (String line : text(get(family)).lines().toList()) {
        assertTrue(line.matches("(# TYPE )?(slurm|baton|sdiag|sinfo|squeue|sacct)_.* \\S+"), line);
        assertTrue(series.add(line.substring(0, line.lastIndexOf(' '))), line);
      }
    }
    assertEquals(List.of(), faults.reportedFaults());
  }

  @Test
  void namesBeyondTheLimitAreSummed() throws IOException {
    Job waiting = cluster.job(cluster.accepted(Fixture.batch().account("a")));
    for (int i = 0; i < BoundedNames.MOST + 5; i++) {
      JobRequest request = waiting.request().toBuilder().account("a" + i).build();
      Job job = waiting.toBuilder().id(JobId.of(100 + i)).request(request).build();
      cluster.show(state -> state.with(job));
    }
    assertHas("vpenso", "slurm_account_jobs_pending{account=\"(others)\"} 7");
    assertHas("vpenso", "slurm_account_jobs_pending{account=\"physics\"} 5");
  }

  @Test
  void privateDataNeedsTheTokenOfRoot() throws IOException {
    assertTrue(open().contains("alice"));
    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertTrue(open().contains("baton_cluster_nodes"));
    assertFalse(open().contains("job"));
    assertEveryFamilyAnswers(HttpAnswer.UNAUTHORIZED);
    viewer = user(2001);
    assertEveryFamilyAnswers(HttpAnswer.FORBIDDEN);
    viewer = user(0);
    assertEveryFamilyAnswers(HttpAnswer.OK);
    viewer = Viewer.ANONYMOUS;
    set("MetricsParameters", "ignore_private_data");
    assertEveryFamilyAnswers(HttpAnswer.OK);
  }

  @Test
  void metricsAuthUsersNamesWhoMayRead() throws IOException {
    set("MetricsAuthUsers", "prometheus,u2001");
    assertEquals("", open());
    assertEveryFamilyAnswers(HttpAnswer.UNAUTHORIZED);
    viewer = user(2002);
    assertEveryFamilyAnswers(HttpAnswer.FORBIDDEN);
    viewer = user(2001);
    assertEveryFamilyAnswers(HttpAnswer.OK);
  }

  @Test
  void theSlurmPortNeedsMetricsType() throws IOException {
    port = HttpRequest.Port.SLURM;
    assertEquals("", open());
    assertEveryFamilyAnswers(HttpAnswer.NOT_FOUND);
    String advice = new String(get("cluster").body().toByteArray(), StandardCharsets.UTF_8);
    assertTrue(advice.contains("only if all clients and daemons are 25.11"), advice);
    set("MetricsType", "metrics/openmetrics");
    assertEveryFamilyAnswers(HttpAnswer.OK);
  }

  @Test
  void aFollowerAnswersUnlessOnlyTheLeaderShould() throws IOException {
    Map<String, List<String>> onlyLeader = Map.of("only", List.of("leader"));
    assertEquals(text(get("jobs")), text(get("jobs", onlyLeader)));
    leads = false;
    assertEquals("", open());
    assertEquals("", text(get("jobs", onlyLeader)));
    assertHas("jobs", "slurm_jobs 6");
    hasQuorum = false;
    assertEveryFamilyAnswers(HttpAnswer.UNAVAILABLE);
  }

  @Override
  public boolean leads() {
    return leads;
  }

  @Override
  public CompletionStage<Boolean> awaitCurrent() {
    return CompletableFuture.completedStage(hasQuorum);
  }

  @Override
  public CompletionStage<StatisticsResponse> statistics(Release release) {
    Longs exits = Longs.owning(new long[6]);
    SchedulingStatistics scheduling =
        SchedulingStatistics.builder().scheduleExits(exits).backfillExits(exits).build();
    return CompletableFuture.completedStage(
        StatisticsResponse.builder().scheduling(scheduling).build());
  }

  private void showFlags(String name, long flags) {
    Node node = cluster.state().nodes().require(NodeName.of(name));
    cluster.show(state -> state.with(node.toBuilder().flags(flags).build()));
  }

  private void set(String key, String value) {
    Parameter parameter = Parameter.builder().name(key).value(value).build();
    cluster.configure(config -> config.parameters(List.of(parameter)));
  }

  private static Viewer user(long id) {
    return new Viewer(Uid.of(id), Gid.of(id), true);
  }

  private void assertEveryFamilyAnswers(int status) throws IOException {
    for (String family : FAMILIES) {
      assertEquals(status, get(family).status(), family);
    }
  }

  private void assertHas(String family, String line) throws IOException {
    String text = text(get(family));
    assertTrue(text.contains("\n" + line + "\n"), () -> line + " is missing in\n" + text);
  }

  private void assertMatches(String family, String pattern) throws IOException {
    String text = text(get(family));
    assertTrue(
        text.lines().anyMatch(line -> line.matches(pattern)),
        () -> pattern + " is missing in\n" + text);
  }

  private String open() {
    return endpoints.openFigures(request("/metrics", Map.of())).toCompletableFuture().join();
  }

  private HttpAnswer get(String family) throws IOException {
    return get(family, Map.of());
  }

  private HttpAnswer get(String family, Map<String, List<String>> query) throws IOException {
    return routes.handle(request("/metrics/" + family, query)).toCompletableFuture().join();
  }

  private HttpRequest request(String path, Map<String, List<String>> query) {
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    HttpRequest.Origin origin = new HttpRequest.Origin(here, here, false, port);
    return new HttpRequest("GET", path, path, query, Map.of(), Bytes.EMPTY, origin, Map.of());
  }

  private static String text(HttpAnswer answer) {
    assertEquals(HttpAnswer.OK, answer.status());
    return new String(answer.body().toByteArray(), StandardCharsets.UTF_8);
  }

  /** Calls user 2001 "u2001". Nobody has groups. */
  private static final class Names implements Identities {
    @Override
    public CompletionStage<Optional<Identities.Identity>> of(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(
          Optional.of(new Identities.Identity("u" + uid.value(), null, "")));
    }

    @Override
    public CompletionStage<List<String>> strangers(List<String> users) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<List<Long>> members(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<Set<String>> groupNames(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(Set.of());
    }

    @Override
    public Set<String> lastGroupNames(Uid uid, Gid gid) {
      return Set.of();
    }

    @Override
    public CompletionStage<List<Long>> groupIds(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }
  }
}
