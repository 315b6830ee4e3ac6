package baton.controller.dispatch.jobcomp;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobCompRecord;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.JobCompDocument;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.Setting;
import baton.controller.snapshot.BlobStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * jobcomp/elasticsearch: posts each record as a document to the URL of JobCompLoc. If that ends in
 * {@code /_doc}, the document gets an id that follows from the record, so that the server
 * recognizes a repetition. Any other URL may be Logstash or a proxy, and is used as it stands.
 */
final class ElasticsearchSink implements JobCompSink {
  static final List<Setting<?>> SETTINGS =
      List.of(JobCompSettings.LOCATION, JobCompSettings.SEND_COMMENT);

  private static final Logger LOG = LoggerFactory.getLogger(ElasticsearchSink.class);
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int BATCH_SIZE = 100;
  private static final int ID_LENGTH = 32;
  private static final int BAD_REQUEST = 400;
  private static final int CONFLICT = 409;
  private static final int TOO_LARGE = 413;
  private static final int ANSWER_BYTES = 4096;

  /** A wrong URL gets status 400 too, and must not cost every record. */
  private static final Pattern FAULT_OF_DOCUMENT =
      Pattern.compile("(mapper|document)_parsing_exception|strict_dynamic_mapping|immense term");

  private final HttpClient client;
  private final String location;
  private final ClusterConfig config;
  private ElasticsearchUrl url;

  ElasticsearchSink(HttpClient client, String location, ClusterConfig config) {
    this.client = client;
    this.location = location;
    this.config = config;
  }

  static HttpClient newClient() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(PATIENCE)
        .build();
  }

  @Override
  public void open() throws IOException {
    url = ElasticsearchUrl.parse(location);
  }

  /** Without ids a failover repeats the whole batch. */
  @Override
  public int batchSize() {
    return url.takesIds() ? BATCH_SIZE : 1;
  }

  @Override
  public boolean takesDocuments() {
    return true;
  }

  @Override
  public int deliver(List<CompletedJob> records, Lead lead)
      throws IOException, InterruptedException {
    int refused = 0;
    for (CompletedJob completed : records) {
      lead.require();
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      int status =
          post(url.of(id(completed.record())), JobCompDocument.of(completed, config), answer);
      Matcher fault = FAULT_OF_DOCUMENT.matcher(answer.toString(StandardCharsets.UTF_8));
      if (status == TOO_LARGE || (status == BAD_REQUEST && fault.find())) {
        LOG.error(
            "{} refused the completion record of {}: {}",
            url,
            completed.job() == null ? "a job of slurmctld" : "job " + completed.job().id(),
            status == TOO_LARGE ? "too large" : fault.group());
        refused++;
      } else if (status / 100 != 2 && !(status == CONFLICT && url.takesIds())) {
        throw new IOException(url + " answered with HTTP status " + status);
      }
    }
    return refused;
  }

  /** Returns the status, and keeps the beginning of the answer. */
  private int post(URI target, byte[] document, ByteArrayOutputStream body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(target)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(document));
    url.authorization().ifPresent(value -> request.header("Authorization", value));
    // a request's own timeout would not cover the body of the answer
    Future<HttpResponse<Void>> answer =
        client.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                part.filter(any -> body.size() < ANSWER_BYTES).ifPresent(body::writeBytes)));
    try {
      return answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).statusCode();
    } catch (ExecutionException failed) {
      throw new IOException(url + ": " + failed.getCause(), failed);
    } catch (TimeoutException silent) {
      throw new IOException(url + " did not answer within " + PATIENCE.toSeconds() + " s", silent);
    } finally {
      answer.cancel(true);
    }
  }

  /** The number alone could come again after a restore, or from another cluster. */
  private String id(JobCompRecord record) {
    String subject =
        record.job() == null ? record.document() : record.job().id() + " " + record.endTime();
    String name = config.clusterName() + " " + record.id() + " " + subject;
    return BlobStore.idOf(name.getBytes(StandardCharsets.UTF_8)).value().substring(0, ID_LENGTH);
  }
}
