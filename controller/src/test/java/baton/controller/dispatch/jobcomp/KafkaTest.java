package baton.controller.dispatch.jobcomp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.JobCompId;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.JobCompDocument;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jobcomp/kafka with the real librdkafka, against its mock cluster. */
class KafkaTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);
  private static final int TOPIC_AUTHORIZATION_FAILED = 29;

  @TempDir Path directory;
  private final MockKafka kafka = new MockKafka();
  private final Set<JobCompId> acknowledged = new HashSet<>();
  private ClusterConfig config;
  private List<CompletedJob> records;

  @AfterEach
  void stopKafka() {
    kafka.close();
  }

  private void runJobs(String options, String... names) {
    Fixture cluster = Fixture.withNodes(1);
    List<Parameter> parameters =
        List.of(
            parameter("JobCompType", "jobcomp/kafka"),
            parameter("JobCompLoc", directory.resolve("rdkafka.conf").toString()),
            parameter("JobCompParams", options));
    cluster.configure(draft -> draft.parameters(parameters).release("25.05"));
    for (String name : names) {
      JobId id = cluster.accepted(Fixture.batch().name(name));
      cluster.schedule();
      cluster.sendLaunch(id);
      cluster.pass(5);
      cluster.end(id, 0);
    }
    config = cluster.state().config();
    records =
        cluster.state().jobCompRecords().values().stream()
            .map(record -> new CompletedJob(record, "alice", "staff", null))
            .toList();
    kafka.createTopic(config.clusterName());
  }

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  private int deliver(Duration timeout, String properties) throws Exception {
    return deliver(kafka.address(), timeout, properties);
  }

  private int deliver(String address, Duration timeout, String properties) throws Exception {
    Files.writeString(directory.resolve("rdkafka.conf"), address + "\n" + properties);
    try (KafkaSink sink = new KafkaSink(config, acknowledged, TimeSource.system(), timeout)) {
      sink.open();
      return sink.deliver(records, () -> true);
    }
  }

  private List<String> documents(int... places) {
    return Arrays.stream(places)
        .mapToObj(place -> new String(JobCompDocument.of(records.get(place), config), UTF_8))
        .toList();
  }

  @Test
  void documentsArriveInOrderUnderTheClustersName() throws Exception {
    runJobs("", "one", "gr\u00fcn", "three");
    String asSitesWriteIt =
        """
        # a=comment\r

         client.id = me # why
        no value
        queue.buffering.max.messages=1
        linger.ms=200000
        delivery.report.only.error=true
        """;
    assertEquals(0, deliver(PATIENT, asSitesWriteIt));
    assertEquals(documents(0, 1, 2), kafka.messagesOf(config.clusterName()));
  }

  @Test
  void startsHaveTheirOwnTopic() throws Exception {
    runJobs("enable_job_start,topic_job_start=Begun,topic=Done", "one");
    kafka.createTopic("Begun");
    kafka.createTopic("Done");
    deliver(PATIENT, "");
    assertEquals(documents(0), kafka.messagesOf("Begun"));
    assertEquals(documents(1), kafka.messagesOf("Done"));
    assertTrue(documents(0).get(0).contains("\"@start\""));
    assertFalse(documents(0).get(0).contains("\"@end\""), documents(0).get(0));
  }

  @Test
  void recordsOutlastAnOutage() throws Exception {
    runJobs("", "one", "two");
    // A mock broker that is set down frees its port, and aborts the JVM if another process takes
    // it.
    try (Socket refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String down = "bootstrap.servers=127.0.0.1:" + refusing.getLocalPort();
      assertThrows(IOException.class, () -> deliver(down, Duration.ofMillis(200), ""));
    }
    deliver(PATIENT, "");
    assertEquals(documents(0, 1), kafka.messagesOf(config.clusterName()));
  }

  @Test
  void onlyWhatFailedIsSentAgainEvenWithoutAcks() throws Exception {
    runJobs("", "one", "two");
    kafka.answerWith(0, TOPIC_AUTHORIZATION_FAILED);
    assertThrows(IOException.class, () -> deliver(PATIENT, "batch.num.messages=1\nacks=0"));
    deliver(PATIENT, "");
    assertEquals(documents(0, 1), kafka.messagesOf(config.clusterName()));
  }

  @Test
  void aRecordThatIsTooLargeDoesNotStopTheOthers() throws Exception {
    runJobs("", "x".repeat(1000), "two");
    assertEquals(1, deliver(PATIENT, "message.max.bytes=1500"));
    assertEquals(documents(1), kafka.messagesOf(config.clusterName()));
  }

  @Test
  void aRefusedPropertyIsNamedWithoutItsValue() {
    runJobs("", "one");
    String why =
        assertThrows(IOException.class, () -> deliver(PATIENT, "sasl.pasword=hunter2"))
            .getMessage();
    assertTrue(why.contains("sasl.pasword") && !why.contains("hunter2"), why);
  }
}
