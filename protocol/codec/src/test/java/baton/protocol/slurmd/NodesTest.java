package baton.protocol.slurmd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.protocol.auth.Audience;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungeDaemon;
import baton.protocol.auth.MungePool;
import baton.protocol.error.SlurmError;
import baton.protocol.golden.Recorded;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.PingSlurmdResponse;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.NodeTree;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.client.TreeOptions;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Release;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes at 127.0.0.1, whose number is 1, and a controller that writes down what they say. */
class NodesTest {
  private static final int COUNT = 3;
  private static final int CPUS = 4;
  private static final Release RELEASE = Release.V22_05;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private MungeDaemon munged;
  private EventLoops loops;
  private Authenticator authenticator;
  private SlurmClient client;
  private SlurmServer controller;
  private Nodes nodes;
  private InetSocketAddress first;
  private final BlockingQueue<Request> told = new LinkedBlockingQueue<>();
  private final StringWriter runs = new StringWriter();

  @BeforeEach
  void start() throws Exception {
    munged = MungeDaemon.start(directory.resolve("munge"));
    loops = new EventLoops(1);
    authenticator =
        new MungeAuthenticator(
            new MungePool(MungePool.Settings.of(munged.authInfo())), DigestPolicy.STRICT);
    client = new SlurmClient(loops, authenticator, SlurmClient.Settings.DEFAULT);
    InetAddress here = InetAddress.getLoopbackAddress();
    controller =
        SlurmServer.bind(
            loops,
            new InetSocketAddress(here, 0),
            authenticator,
            ServerLimits.DEFAULT,
            request -> {
              told.add(request);
              return CompletableFuture.completedStage(Answer.success());
            });
    nodes =
        new Nodes(
            COUNT,
            new NodeModel(RELEASE, CPUS, 0, 1000, false, Instant.EPOCH),
            new Witness(COUNT, CPUS, new PrintWriter(runs)),
            client,
            List.of(controller.address()));
    first =
        new InetSocketAddress(
            here, SimulatedNodes.listen(loops, authenticator, nodes, 0).getPort());
  }

  @AfterEach
  void stop() {
    nodes.close();
    controller.close();
    client.close();
    authenticator.close();
    loops.close();
    munged.close();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private Object heard(MessageType type) throws InterruptedException {
    Request request = told.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertEquals(type, request.type());
    return request.body();
  }

  private long code(MessageType type, Object body) throws Exception {
    SendOptions options = SendOptions.to(Audience.anyone()).within(PATIENCE);
    SendOutcome outcome = await(client.send(first, RELEASE, new Message(type, body), options));
    return assertInstanceOf(Replied.class, outcome).returnCode().orElseThrow();
  }

  private Map<String, Object> sum() throws Exception {
    CompletableFuture<Map<String, Object>> sum = new CompletableFuture<>();
    nodes.execute(() -> sum.complete(nodes.witness().sum()));
    return await(sum);
  }

  @Test
  void allRegister() throws Exception {
    nodes.start();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      names.add(
          ((NodeRegistrationStatus) heard(MessageType.MESSAGE_NODE_REGISTRATION_STATUS))
              .nodeName());
    }
    assertEquals(List.of("n1", "n2", "n3"), names.stream().sorted().toList());
  }

  @Test
  void oneAnswersForThoseBehindIt() throws Exception {
    List<NodeTarget> targets = new ArrayList<>();
    for (int i = 1; i <= COUNT; i++) {
      targets.add(new NodeTarget("n" + i, first, RELEASE, true));
    }
    Map<String, SendOutcome> answers =
        await(
            new NodeTree(client)
                .sendAll(
                    targets,
                    Message.empty(MessageType.REQUEST_PING),
                    new TreeOptions(1, PATIENCE, Audience.anyone(), DigestType.K12)));
    assertEquals(COUNT, answers.size());
    for (SendOutcome answer : answers.values()) {
      assertInstanceOf(PingSlurmdResponse.class, assertInstanceOf(Replied.class, answer).body());
    }
    assertEquals(COUNT, sum().get("pings"));
  }

  @Test
  void aScriptRunsOnceAndNotAgainAfterItsCredentialIsRevoked() throws Exception {
    BatchJobLaunch recorded =
        (BatchJobLaunch)
            Recorded.body(RELEASE, MessageType.REQUEST_BATCH_JOB_LAUNCH, "06-sbatch-wait");
    BatchJobLaunch launch = recorded.toBuilder().script("#!/bin/sh\nsleep 0.1\n").build();
    assertEquals(0, code(MessageType.REQUEST_BATCH_JOB_LAUNCH, launch));
    CompleteBatchScript end =
        (CompleteBatchScript) heard(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT);
    assertEquals(launch.jobId(), end.jobId());
    assertEquals(0, end.jobReturnCode());

    long now = launch.credential().body().creationTime();
    KillJob kill =
        ((KillJob) Recorded.body(RELEASE, MessageType.REQUEST_TERMINATE_JOB, "05-sbatch-wait"))
            .toBuilder().stepId(launch.credential().body().stepId()).time(now).build();
    // 0 while the script's slurmstepd waits for its answer, then that nothing is left
    while (code(MessageType.REQUEST_TERMINATE_JOB, kill) == 0) {
      Thread.onSpinWait();
    }
    assertEquals(
        SlurmError.ESLURMD_CREDENTIAL_REVOKED.wireNumber(),
        code(MessageType.REQUEST_BATCH_JOB_LAUNCH, launch));
    Map<String, Object> sum = sum();
    assertEquals(1, sum.get("launches"));
    assertEquals(1, sum.get("launchesRefused"));
    assertEquals(0, sum.get("runsStartedTwice"));
    assertEquals(0, sum.get("runsKilled"));
    assertEquals(2, runs.toString().lines().count());
  }

  @Test
  void whatIsTerminatedEndsAndTellsSo() throws Exception {
    BatchJobLaunch launch =
        ((BatchJobLaunch)
                Recorded.body(RELEASE, MessageType.REQUEST_BATCH_JOB_LAUNCH, "06-sbatch-wait"))
            .toBuilder().script("#!/bin/sh\nsleep 1000\n").build();
    assertEquals(0, code(MessageType.REQUEST_BATCH_JOB_LAUNCH, launch));
    KillJob kill =
        ((KillJob) Recorded.body(RELEASE, MessageType.REQUEST_TERMINATE_JOB, "05-sbatch-wait"))
            .toBuilder().stepId(launch.credential().body().stepId()).build();
    assertEquals(0, code(MessageType.REQUEST_TERMINATE_JOB, kill));
    CompleteBatchScript end =
        (CompleteBatchScript) heard(MessageType.REQUEST_COMPLETE_BATCH_SCRIPT);
    assertEquals(15, end.jobReturnCode());
    heard(MessageType.MESSAGE_EPILOG_COMPLETE);
    assertEquals(1, sum().get("runsKilled"));
  }
}
