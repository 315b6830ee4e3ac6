package baton.controller.dispatch.jobcomp;

import baton.controller.clock.TimeSource;
import baton.controller.dispatch.jobcomp.kafka.KafkaProducer;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobCompRecord;
import baton.controller.model.accounting.JobCompId;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.JobCompDocument;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.KafkaSettings;
import baton.controller.rules.setting.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** jobcomp/kafka: a message for each record, which is done when a broker has acknowledged it. */
final class KafkaSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS =
      List.of(
          JobCompSettings.LOCATION,
          JobCompSettings.SEND_COMMENT,
          KafkaSettings.TOPIC,
          KafkaSettings.TOPIC_JOB_START);

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(KafkaSink.class);
  private static final int BATCH_SIZE = 100;
  private static final Duration POLL = Duration.ofMillis(100);

  private final ClusterConfig config;
  private final Set<JobCompId> acknowledged;
  private final TimeSource time;
  private final Duration timeout;
  private KafkaProducer producer;

  /**
   * @param acknowledged the part of a failed batch that did arrive. It outlives this sink, so that
   *     the next one does not repeat it.
   * @param timeout a batch fails when no message of it has been reported for so long
   */
  KafkaSink(ClusterConfig config, Set<JobCompId> acknowledged, TimeSource time, Duration timeout) {
    this.config = config;
    this.acknowledged = acknowledged;
    this.time = time;
    this.timeout = timeout;
  }

  @Override
  public void open() throws IOException {
    String location = JobCompSettings.LOCATION.in(config);
    if (location.isEmpty()) {
      throw new IOException("jobcomp/kafka needs JobCompLoc, a file of librdkafka properties");
    }
    producer = new KafkaProducer(Path.of(location));
  }

  @Override
  public int batchSize() {
    return BATCH_SIZE;
  }

  @Override
  public boolean takesDocuments() {
    return true;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead)
      throws IOException, InterruptedException {
    acknowledged.retainAll(records.stream().map(one -> one.record().id()).toList());
    Batch batch = new Batch(records);
    long lastReport = time.monotonicNanos();
    while (!batch.isReported()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      lead.require();
      batch.send();
      if (batch.takeReports()) {
        lastReport = time.monotonicNanos();
      } else if (time.monotonicNanos() - lastReport > timeout.toNanos()) {
        throw failed("no broker acknowledges");
      }
    }
    if (batch.failure != null) {
      throw failed(batch.failure);
    }
    acknowledged.clear();
    return batch.refused;
  }

  private IOException failed(String why) {
    return new IOException("Kafka: " + why + producer.trouble().map("; "::concat).orElse(""));
  }

  /** One attempt at a batch. A message's number is the place of its record. */
  private final class Batch {
    private final List<CompletedJob> records;
    private final Deque<Integer> unsent = new ArrayDeque<>();
    private final Set<Integer> underWay = new HashSet<>();
    private int refused;
    private String failure;

    Batch(List<CompletedJob> records) {
      this.records = records;
      IntStream.range(0, records.size())
          .filter(place -> !acknowledged.contains(records.get(place).record().id()))
          .forEach(unsent::add);
    }

    boolean isReported() {
      return unsent.isEmpty() && underWay.isEmpty();
    }

    void send() throws IOException {
      while (!unsent.isEmpty()) {
        CompletedJob next = records.get(unsent.peek());
        if (!producer.send(topic(next.record()), JobCompDocument.of(next, config), unsent.peek())) {
          return;
        }
        underWay.add(unsent.remove());
      }
    }

    boolean takeReports() {
      List<KafkaProducer.Report> reports = producer.poll(POLL);
      for (KafkaProducer.Report report : reports) {
        underWay.remove(report.number());
        JobCompRecord record = records.get(report.number()).record();
        switch (report.outcome()) {
          case ACKNOWLEDGED -> acknowledged.add(record.id());
          case FAILED -> failure = report.reason();
          case REFUSED -> {
            refused++;
            Object job = record.job() == null ? "from slurmctld" : record.job().id();
            LOG.error("the completion record of job {} is discarded: {}", job, report.reason());
          }
        }
      }
      return !reports.isEmpty();
    }
  }

  private String topic(JobCompRecord record) {
    return record.started()
        ? KafkaSettings.TOPIC_JOB_START.in(config).orElse(config.clusterName() + "-job-start")
        : KafkaSettings.TOPIC.in(config).orElse(config.clusterName());
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close();
      producer = null;
    }
  }
}
