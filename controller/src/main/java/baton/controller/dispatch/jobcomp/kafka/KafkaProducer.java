package baton.controller.dispatch.jobcomp.kafka;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A producer of librdkafka, for one thread. It retries each message until message.timeout.ms. */
public final class KafkaProducer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaProducer.class);
  private static final int ERROR_BYTES = 512;
  private static final int QUEUE_FULL = -184;

  /** MSG_SIZE_TOO_LARGE, RECORD_LIST_TOO_LARGE and INVALID_RECORD: no retry would pass. */
  private static final Set<Integer> FAULTS_OF_THE_MESSAGE = Set.of(10, 18, 87);

  /** Static, because the library's threads may log until the process ends. */
  private static final LibRdKafka.LogCallback TO_LOG =
      (producer, level, facility, text) -> LOG.debug("librdkafka: {}: {}", facility, text);

  private final LibRdKafka library;
  private final Map<String, Pointer> topics = new HashMap<>();
  private final List<Report> reports = new ArrayList<>();

  // Fields, because the library's references do not keep a callback alive.
  private final LibRdKafka.DeliveryCallback onDelivery = this::delivered;
  private final LibRdKafka.ErrorCallback onError = this::troubled;

  private final Pointer handle;
  private String trouble;

  /** What became of a message. */
  public enum Outcome {
    ACKNOWLEDGED,
    /** It can never be delivered. */
    REFUSED,
    /** It may be sent again. */
    FAILED
  }

  /**
   * The end of a message's way.
   *
   * @param number as given to {@link #send}
   * @param reason the library's words for the outcome
   */
  public record Report(int number, Outcome outcome, String reason) {}

  /** Loads the library, which then connects in the background. */
  public KafkaProducer(Path properties) throws IOException {
    List<Map.Entry<String, String>> all = ProducerProperties.read(properties);
    library = LibRdKafka.load();
    byte[] error = new byte[ERROR_BYTES];
    Pointer conf = library.rd_kafka_conf_new();
    for (Map.Entry<String, String> one : all) {
      if (library.rd_kafka_conf_set(conf, one.getKey(), one.getValue(), error, error.length) != 0) {
        library.rd_kafka_conf_destroy(conf);
        // The library's own words would repeat the value, which may be a password.
        throw new IOException(
            properties + ": librdkafka does not know " + one.getKey() + ", or refuses its value");
      }
    }
    library.rd_kafka_conf_set_dr_msg_cb(conf, onDelivery);
    library.rd_kafka_conf_set_error_cb(conf, onError);
    library.rd_kafka_conf_set_log_cb(conf, TO_LOG);
    handle = library.rd_kafka_new(LibRdKafka.PRODUCER, conf, error, error.length);
    if (handle == null) {
      library.rd_kafka_conf_destroy(conf);
      throw new IOException(properties + ": " + Native.toString(error, StandardCharsets.UTF_8));
    }
  }

  /**
   * Queues a message without a key. {@link #poll} reports it once.
   *
   * @return false if the library's queue has no room for it yet
   */
  public boolean send(String topicName, byte[] payload, int number) throws IOException {
    Pointer topic =
        topics.computeIfAbsent(topicName, name -> library.rd_kafka_topic_new(handle, name, null));
    if (topic == null) {
      throw new IOException(
          "topic " + topicName + ": " + library.rd_kafka_err2str(library.rd_kafka_last_error()));
    }
    int result =
        library.rd_kafka_produce(
            topic,
            LibRdKafka.ANY_PARTITION,
            LibRdKafka.COPY_PAYLOAD,
            payload,
            payload.length,
            null,
            0,
            new Pointer(number));
    if (result != 0) {
      int error = library.rd_kafka_last_error();
      if (error == QUEUE_FULL) {
        return false;
      }
      report(number, error);
    }
    return true;
  }

  /** The reports since the last call. Waits that long for the first. */
  public List<Report> poll(Duration wait) {
    library.rd_kafka_poll(handle, reports.isEmpty() ? (int) wait.toMillis() : 0);
    List<Report> arrived = List.copyOf(reports);
    reports.clear();
    return arrived;
  }

  /** The library's last complaint about a broker. */
  public Optional<String> trouble() {
    return Optional.ofNullable(trouble);
  }

  private void delivered(Pointer producer, Pointer message, Pointer opaque) {
    report(
        (int) message.getLong(LibRdKafka.MESSAGE_OPAQUE), message.getInt(LibRdKafka.MESSAGE_ERROR));
  }

  private void troubled(Pointer producer, int error, String reason, Pointer opaque) {
    // "All brokers are down" follows the error that says why.
    if (error != LibRdKafka.ALL_BROKERS_DOWN || trouble == null) {
      // Without the durations, so that a lasting failure is logged once.
      trouble = reason.replaceFirst(" \\(after [0-9]+ms in state .*", "");
    }
  }

  private void report(int number, int error) {
    Outcome failure = FAULTS_OF_THE_MESSAGE.contains(error) ? Outcome.REFUSED : Outcome.FAILED;
    Outcome outcome = error == 0 ? Outcome.ACKNOWLEDGED : failure;
    reports.add(new Report(number, outcome, library.rd_kafka_err2str(error)));
  }

  /** Forgets the messages that are under way. Call it once. */
  @Override
  public void close() {
    library.rd_kafka_purge(handle, LibRdKafka.PURGE_ALL_WITHOUT_WAITING);
    library.rd_kafka_poll(handle, 0);
    topics.values().forEach(library::rd_kafka_topic_destroy);
    library.rd_kafka_destroy(handle);
  }
}
