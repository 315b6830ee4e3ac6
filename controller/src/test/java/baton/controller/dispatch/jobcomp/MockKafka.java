package baton.controller.dispatch.jobcomp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.util.ArrayList;
import java.util.List;

/** librdkafka's mock cluster, with one broker on loopback, and a consumer of it. */
final class MockKafka implements AutoCloseable {
  private static final Calls C = Native.load("librdkafka.so.1", Calls.class);
  private static final int CONSUMER = 1;
  private static final short PRODUCE_REQUEST = 0;
  private static final long FROM_THE_BEGINNING = -2;
  private static final int END_OF_PARTITION = -191;
  private static final int PATIENCE_MILLIS = 60_000;
  private static final int MESSAGE_PAYLOAD = 24;
  private static final int MESSAGE_LENGTH = 32;

  private final Pointer owner = client();
  private final Pointer cluster = C.rd_kafka_mock_cluster_new(owner, 1);

  interface Calls extends Library {
    Pointer rd_kafka_conf_new();

    int rd_kafka_conf_set(Pointer conf, String name, String value, byte[] error, long size);

    Pointer rd_kafka_new(int type, Pointer conf, byte[] error, long size);

    void rd_kafka_destroy(Pointer client);

    Pointer rd_kafka_mock_cluster_new(Pointer owner, int brokers);

    void rd_kafka_mock_cluster_destroy(Pointer cluster);

    String rd_kafka_mock_cluster_bootstraps(Pointer cluster);

    int rd_kafka_mock_topic_create(Pointer cluster, String name, int partitions, int replicas);

    void rd_kafka_mock_push_request_errors_array(
        Pointer cluster, short request, long count, int[] errors);

    Pointer rd_kafka_topic_new(Pointer client, String name, Pointer conf);

    void rd_kafka_topic_destroy(Pointer topic);

    int rd_kafka_consume_start(Pointer topic, int partition, long offset);

    int rd_kafka_consume_stop(Pointer topic, int partition);

    Pointer rd_kafka_consume(Pointer topic, int partition, int timeoutMillis);

    void rd_kafka_message_destroy(Pointer message);
  }

  private static Pointer client(String... properties) {
    byte[] error = new byte[512];
    Pointer conf = C.rd_kafka_conf_new();
    C.rd_kafka_conf_set(conf, "log_level", "0", error, error.length);
    for (String property : properties) {
      String[] parts = property.split("=", 2);
      assertEquals(0, C.rd_kafka_conf_set(conf, parts[0], parts[1], error, error.length));
    }
    return C.rd_kafka_new(CONSUMER, conf, error, error.length);
  }

  /** The property that leads a client here. */
  String address() {
    return "bootstrap.servers=" + C.rd_kafka_mock_cluster_bootstraps(cluster);
  }

  void createTopic(String name) {
    assertEquals(0, C.rd_kafka_mock_topic_create(cluster, name, 1, 1));
  }

  /** Answers the next produce requests with these codes; 0 lets one pass. */
  void answerWith(int... errors) {
    C.rd_kafka_mock_push_request_errors_array(cluster, PRODUCE_REQUEST, errors.length, errors);
  }

  List<String> messagesOf(String name) {
    Pointer consumer = client(address(), "enable.partition.eof=true", "fetch.wait.max.ms=10");
    Pointer topic = C.rd_kafka_topic_new(consumer, name, null);
    C.rd_kafka_consume_start(topic, 0, FROM_THE_BEGINNING);
    List<String> messages = new ArrayList<>();
    for (int error = 0; error != END_OF_PARTITION; ) {
      Pointer message = C.rd_kafka_consume(topic, 0, PATIENCE_MILLIS);
      assertNotNull(message);
      error = message.getInt(0);
      if (error == 0) {
        int length = (int) message.getLong(MESSAGE_LENGTH);
        messages.add(
            new String(message.getPointer(MESSAGE_PAYLOAD).getByteArray(0, length), UTF_8));
      }
      C.rd_kafka_message_destroy(message);
    }
    C.rd_kafka_consume_stop(topic, 0);
    C.rd_kafka_topic_destroy(topic);
    C.rd_kafka_destroy(consumer);
    return messages;
  }

  @Override
  public void close() {
    C.rd_kafka_mock_cluster_destroy(cluster);
    C.rd_kafka_destroy(owner);
  }
}
