package baton.importer;

import baton.controller.command.AccountingChanged;
import baton.controller.command.ImportState;
import baton.controller.journal.wire.CrontabCodec;
import baton.controller.journal.wire.JobCodec;
import baton.controller.journal.wire.PartitionCodec;
import baton.controller.journal.wire.ReservationCodec;
import baton.controller.journal.wire.StepCodec;
import baton.controller.model.AssociationUsage;
import baton.controller.model.BlobId;
import baton.controller.model.Crontab;
import baton.controller.model.DbdMessage;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.QosUsage;
import baton.controller.model.Reservation;
import baton.controller.model.SavedFile;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.collection.SortedTable;
import baton.controller.snapshot.BlobStore;
import baton.importer.StateImporter.Target;
import baton.importer.state.DbdMessages;
import baton.importer.state.JobFiles;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Cuts what is imported into parts that fit entries of the log: one goes when it is full. For one
 * thread.
 */
final class ImportParts {
  /** When a part is full; the last thing in it may go beyond. */
  private static final int FULL_BYTES = 4 << 20;

  /** About as much as a record of usage has. */
  private static final int USAGE_BYTES = 150;

  private final Target target;
  private final long importId;
  private final boolean ahead;
  private final ByteBuf scratch = Unpooled.buffer();
  private final List<Job> jobs = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Crontab> crontabs = new ArrayList<>();
  private final List<SavedFile> files = new ArrayList<>();
  private final List<DbdMessage> dbdMessages = new ArrayList<>();
  private final List<String> jobCompDocuments = new ArrayList<>();
  private final List<AccountingChanged> accounting = new ArrayList<>();
  private final List<AssociationUsage> associationUsage = new ArrayList<>();
  private final List<QosUsage> qosUsage = new ArrayList<>();
  private final List<Bytes> blobs = new ArrayList<>();
  private final List<BlobId> names = new ArrayList<>();

  /** What the target has, or gets with this part at the latest. */
  private final Set<BlobId> there;

  private int number;
  private long bytes;

  /**
   * @param before what the target was given ahead
   * @param ahead whether this goes ahead, too: slurmctld runs on
   */
  ImportParts(Target target, ImportAhead before, boolean ahead) {
    this.target = target;
    this.importId = before.importId();
    this.number = before.parts();
    this.there = new HashSet<>(before.contents());
    this.ahead = ahead;
  }

  /** Whether slurmctld runs on meanwhile. */
  boolean goAhead() {
    return ahead;
  }

  /**
   * Begins with what the cluster consists of.
   *
   * @param gone jobs that came ahead and are not any more
   */
  void begin(Collection<Node> nodes, List<Partition> partitions, List<JobId> gone)
      throws IOException {
    ImportState.Builder part = ImportState.builder().nodes(List.copyOf(nodes)).goneJobs(gone);
    // each has the members of its groups, and all its nodes
    for (List<Partition> batch : batches(partitions, PartitionCodec::encode)) {
      send(part.partitions(batch));
      part = ImportState.builder();
    }
  }

  void add(Job job, Collection<Step> ofJob) throws IOException {
    jobs.add(job);
    steps.addAll(ofJob);
    bytes += sizeOf(job, JobCodec::encode);
    for (Step step : ofJob) {
      bytes += sizeOf(step, StepCodec::encode);
    }
    sendIfFull();
  }

  /** Begins a new part if this one would be too full with so much more. */
  void makeRoom(long more) throws IOException {
    if (bytes > 0 && bytes + more > FULL_BYTES) {
      send(ImportState.builder());
    }
  }

  /** Adds a user's crontab; false for one that fits no part. */
  boolean add(Crontab crontab) throws IOException {
    int size = sizeOf(crontab, CrontabCodec::encode);
    if (size > JobFiles.MOST_BYTES) {
      return false;
    }
    makeRoom(size);
    crontabs.add(crontab);
    bytes += size;
    sendIfFull();
    return true;
  }

  /** Adds the content of something that the next job or file names, and names it. */
  BlobId add(byte[] content) {
    BlobId id = BlobStore.idOf(content);
    if (there.add(id)) {
      blobs.add(Bytes.owning(content));
      names.add(id);
      bytes += content.length;
    }
    return id;
  }

  /** Adds the next piece of a file; an empty file has none, as there are no blobs of no length. */
  void add(String path, byte[] chunk) throws IOException {
    List<BlobId> chunks = chunk.length == 0 ? List.of() : List.of(add(chunk));
    if (!ahead) {
      files.add(SavedFile.builder().path(path).chunks(chunks).build());
    }
    sendIfFull();
  }

  /** Adds what slurmdbd had not been told yet. */
  void add(DbdMessages messages) throws IOException {
    for (Bytes message : messages.messages()) {
      dbdMessages.add(
          DbdMessage.builder()
              .protocolVersion(messages.protocolVersion())
              .message(message)
              .build());
      bytes += message.length();
      sendIfFull();
    }
  }

  /** Adds a document that slurmctld had not sent to Elasticsearch; false if it fits no part. */
  boolean addJobCompDocument(String document) throws IOException {
    int size = document.getBytes(StandardCharsets.UTF_8).length;
    if (size > JobFiles.MOST_BYTES) {
      return false;
    }
    makeRoom(size);
    jobCompDocuments.add(document);
    bytes += size;
    sendIfFull();
    return true;
  }

  /** Adds users, accounts and QOS, of which each command holds a bounded number. */
  void addAccounting(List<AccountingChanged> lists) throws IOException {
    for (AccountingChanged one : lists) {
      accounting.add(one);
      send(ImportState.builder());
    }
  }

  /** Adds what associations and QOS had used. */
  void addUsage(List<AssociationUsage> associations, List<QosUsage> qos) throws IOException {
    for (AssociationUsage one : associations) {
      associationUsage.add(one);
      bytes += USAGE_BYTES;
      sendIfFull();
    }
    for (QosUsage one : qos) {
      qosUsage.add(one);
      bytes += USAGE_BYTES;
      sendIfFull();
    }
  }

  /** Refuses early what would fail with the last part, when slurmctld has been stopped. */
  static void checkRoom(Collection<Reservation> reservations, Format format) throws IOException {
    if (format.atLeast(Format.V5)) {
      return;
    }
    ByteBuf encoded = Unpooled.buffer();
    long size = 0;
    for (Reservation one : reservations) {
      ReservationCodec.encode(one, new WireWriter(encoded.clear()), format);
      size += encoded.readableBytes();
    }
    encoded.release();
    if (size > JobFiles.MOST_BYTES) {
      throw new IOException(
          "the reservations take more than "
              + (JobFiles.MOST_BYTES >> 20)
              + " MiB, which needs log format 5: upgrade all controllers first");
    }
  }

  /**
   * Ends with reservations, and with what stands in one part: triggers and counters.
   *
   * @param format the target's: before format 5 it takes reservations from the last part alone
   */
  void end(ImportState.Builder last, List<Reservation> reservations, Format format)
      throws IOException {
    List<List<Reservation>> batches =
        format.atLeast(Format.V5)
            ? batches(reservations, ReservationCodec::encode)
            : List.of(reservations);
    int count = batches.size();
    for (int batch = 1; batch < count; batch++) {
      send(ImportState.builder().reservations(batches.get(batch - 1)).reservationBatch(batch));
    }
    last.reservations(batches.get(count - 1)).reservationBatch(count == 1 ? 0 : count);
    send(last.last(true));
    scratch.release();
  }

  /**
   * Ends what goes ahead.
   *
   * @param all jobs that were given
   * @param stepsOfAll their steps
   */
  ImportAhead endAhead(
      SortedTable<JobId, Job> all,
      SortedTable<StepKey, Step> stepsOfAll,
      Map<String, List<Long>> groupMembers)
      throws IOException {
    send(ImportState.builder());
    scratch.release();
    return new ImportAhead(importId, number, Set.copyOf(there), all, stepsOfAll, groupMembers);
  }

  private void sendIfFull() throws IOException {
    if (bytes >= FULL_BYTES) {
      send(ImportState.builder());
    }
  }

  private void send(ImportState.Builder part) throws IOException {
    target.take(
        part.importId(importId)
            .ahead(ahead)
            .part(number++)
            .jobs(List.copyOf(jobs))
            .steps(List.copyOf(steps))
            .crontabs(List.copyOf(crontabs))
            .files(List.copyOf(files))
            .dbdMessages(List.copyOf(dbdMessages))
            .jobCompDocuments(List.copyOf(jobCompDocuments))
            .accounting(List.copyOf(accounting))
            .associationUsage(List.copyOf(associationUsage))
            .qosUsage(List.copyOf(qosUsage))
            .blobs(List.copyOf(blobs))
            .contents(ahead ? List.copyOf(names) : List.of())
            .build());
    jobs.clear();
    steps.clear();
    crontabs.clear();
    files.clear();
    dbdMessages.clear();
    jobCompDocuments.clear();
    accounting.clear();
    associationUsage.clear();
    qosUsage.clear();
    blobs.clear();
    names.clear();
    bytes = 0;
  }

  /** Cuts a list where a part is full. An empty list is one batch. */
  private <T> List<List<T>> batches(List<T> all, Encoder<T> encoder) {
    List<List<T>> batches = new ArrayList<>();
    int from = 0;
    long size = 0;
    for (int next = 0; next < all.size(); next++) {
      if (size >= FULL_BYTES) {
        batches.add(all.subList(from, next));
        from = next;
        size = 0;
      }
      size += sizeOf(all.get(next), encoder);
    }
    batches.add(all.subList(from, all.size()));
    return batches;
  }

  private <T> int sizeOf(T value, Encoder<T> encoder) {
    encoder.encode(value, new WireWriter(scratch.clear()), Format.newest());
    return scratch.readableBytes();
  }

  @FunctionalInterface
  private interface Encoder<T> {
    void encode(T value, WireWriter out, Format format);
  }
}
