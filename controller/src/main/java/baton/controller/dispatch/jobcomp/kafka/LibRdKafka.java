package baton.controller.dispatch.jobcomp.kafka;

import com.sun.jna.Callback;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.util.Map;

/**
 * The calls of librdkafka.so.1 that we use, as rdkafka.h declares them for 64-bit hosts (version
 * 1.0 and later). JobCompLoc holds that library's settings, so no other client would do.
 */
interface LibRdKafka extends Library {
  String FILE = "librdkafka.so.1";

  int PRODUCER = 0;
  int ANY_PARTITION = -1;
  int COPY_PAYLOAD = 0x2;
  int PURGE_ALL_WITHOUT_WAITING = 0x1 | 0x2 | 0x4;
  int ALL_BROKERS_DOWN = -187;

  // Offsets in rd_kafka_message_t
  int MESSAGE_ERROR = 0;
  int MESSAGE_OPAQUE = 64;

  /** Called by {@link #rd_kafka_poll} once for each message that was delivered or given up. */
  interface DeliveryCallback extends Callback {
    void invoke(Pointer producer, Pointer message, Pointer opaque);
  }

  /** Called by {@link #rd_kafka_poll} for errors that the library itself tries to overcome. */
  interface ErrorCallback extends Callback {
    void invoke(Pointer producer, int error, String reason, Pointer opaque);
  }

  /** Called on the library's threads. */
  interface LogCallback extends Callback {
    void invoke(Pointer producer, int level, String facility, String text);
  }

  static LibRdKafka load() throws IOException {
    try {
      return Native.load(FILE, LibRdKafka.class, Map.of(OPTION_STRING_ENCODING, "UTF-8"));
    } catch (UnsatisfiedLinkError missing) {
      throw new IOException("cannot load " + FILE + ": install librdkafka on this host", missing);
    }
  }

  Pointer rd_kafka_conf_new();

  void rd_kafka_conf_destroy(Pointer conf);

  int rd_kafka_conf_set(Pointer conf, String name, String value, byte[] error, long errorSize);

  void rd_kafka_conf_set_dr_msg_cb(Pointer conf, DeliveryCallback callback);

  void rd_kafka_conf_set_error_cb(Pointer conf, ErrorCallback callback);

  void rd_kafka_conf_set_log_cb(Pointer conf, LogCallback callback);

  /** Owns {@code conf} if it succeeds. */
  Pointer rd_kafka_new(int type, Pointer conf, byte[] error, long errorSize);

  void rd_kafka_destroy(Pointer producer);

  Pointer rd_kafka_topic_new(Pointer producer, String name, Pointer conf);

  void rd_kafka_topic_destroy(Pointer topic);

  int rd_kafka_produce(
      Pointer topic,
      int partition,
      int flags,
      byte[] payload,
      long payloadLength,
      Pointer key,
      long keyLength,
      Pointer opaque);

  int rd_kafka_poll(Pointer producer, int timeoutMillis);

  int rd_kafka_purge(Pointer producer, int flags);

  int rd_kafka_last_error();

  String rd_kafka_err2str(int error);
}
