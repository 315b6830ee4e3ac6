package baton.controller.rpc.job;

import baton.controller.fault.Failures;
import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Step;
import baton.controller.model.accounting.QosId;
import baton.controller.model.collection.SortedTable;
import baton.controller.query.JobAnswers;
import baton.controller.query.JobTimes;
import baton.controller.query.JobView;
import baton.controller.query.LargestNodes;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.ResponseCache;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.JobInfo;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import baton.protocol.wire.JobInfoCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * RESPONSE_JOB_INFO as it goes over the wire. What many ask for is made once, and kept in two
 * sizes:
 *
 * <ul>
 *   <li>whole answers about all jobs, of the latest state alone: many who ask for a queue at rest,
 *       or several within the same change, get the same bytes with the same digest;
 *   <li>single jobs, each until it changes, so that an answer on many jobs copies bytes. Those that
 *       the state has no more are dropped before there are many.
 * </ul>
 *
 * Both are bounded. Any thread.
 */
final class JobInfoCache {
  private static final int JOB_BYTES = 1024;

  /** So many that the state has no more may stay among single jobs, and this part of all. */
  private static final int FEW_GONE = 100;

  private static final int PART_GONE = 8;

  private static final int MOST_SHELVES = 16;
  private static final String TASK = "showing job";

  private final Supplier<Instant> lastPlan;
  private final long maxAnswerBytes;
  private final long maxJobBytes;
  private final Quarantine quarantine;

  private final ResponseCache answers;

  // guarded by this
  private final Map<Kind, Shelf> shelves = new HashMap<>();
  private long turn;

  /** To whom a single job looks the same. */
  private record Kind(Release release, int showFlags) {}

  /** Single jobs as one kind of askers sees them. */
  private static final class Shelf {
    private final Map<JobId, KeptJob> jobs = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /** When it was last asked for, as a number that grows; guarded by the answers. */
    private long turn;

    /** The same of the time before. */
    private long turnBefore;

    /** No more jobs fit; those that are there are of use still. */
    private volatile boolean isFull;

    private void put(JobId id, KeptJob kept) {
      KeptJob replaced = jobs.put(id, kept);
      bytes.addAndGet((long) kept.bytes().length() - lengthOf(replaced));
    }

    private void remove(JobId id) {
      bytes.addAndGet(-lengthOf(jobs.remove(id)));
    }

    private static long lengthOf(KeptJob job) {
      return job == null ? 0 : job.bytes().length();
    }

    private void forgetGone(ClusterState state) {
      for (JobId id : jobs.keySet()) {
        if (!state.jobs().contains(id)) {
          remove(id);
        }
      }
    }
  }

  /**
   * Good for as long as all that the record was made from is the same.
   *
   * @param all all partitions, if any of several may give a pending job its memory; else null
   * @param steps the job's steps, where what they use is told
   */
  private record KeptJob(
      Job job,
      Partition partition,
      SortedTable<PartitionName, Partition> all,
      ClusterConfig config,
      SortedTable<QosId, Qos> qos,
      List<Step> steps,
      Bytes bytes) {}

  /**
   * @param lastPlan when the scheduler last ran; gives null if it did not yet
   * @param maxAnswerBytes how much of whole answers is kept; what would be more is not
   * @param maxJobBytes how much of single jobs is kept; what would be more is not, once those are
   *     dropped that nobody asks for any more
   * @param quarantine is told of jobs that can be shown with little alone
   */
  JobInfoCache(
      Supplier<Instant> lastPlan, long maxAnswerBytes, long maxJobBytes, Quarantine quarantine) {
    this.lastPlan = lastPlan;
    this.maxAnswerBytes = maxAnswerBytes;
    this.answers = new ResponseCache(maxAnswerBytes);
    this.maxJobBytes = maxJobBytes;
    this.quarantine = quarantine;
  }

  /**
   * All jobs that the asker may see.
   *
   * @param onShareable gets the size of an answer that had to be made and is not personal
   */
  EncodedBody all(ClusterState state, Requester requester, LongConsumer onShareable) {
    return answers.findOrMake(
        state,
        requester,
        () -> {
          EncodedBody made = makeAll(state, requester);
          if (!JobAnswers.arePersonal(state, requester)) {
            onShareable.accept(made.bytes());
          }
          return made;
        });
  }

  private EncodedBody makeAll(ClusterState state, Requester requester) {
    List<Job> shown = jobs(failures -> JobAnswers.all(state, requester, failures));
    EncodedBody made = response(state, requester, shown);
    EncodedBody body = made.bytes() <= maxAnswerBytes ? made.joined() : made;
    boolean lasts =
        isSettled(state, requester) && shown.stream().noneMatch(job -> movesOn(job, requester));
    answers.keep(state, requester, body, lasts);
    return body;
  }

  /** Those that are named. */
  EncodedBody named(ClusterState state, Requester requester, Collection<Long> ids) {
    return response(
        state, requester, jobs(failures -> JobAnswers.named(state, requester, ids, failures)));
  }

  /** Those of one user. */
  EncodedBody ofUser(ClusterState state, Requester requester, Uid user) {
    return response(
        state, requester, jobs(failures -> JobAnswers.ofUser(state, requester, user, failures)));
  }

  /** A job with all that has its id; empty if the asker knows none. */
  Optional<EncodedBody> single(ClusterState state, Requester requester, JobId id) {
    List<Job> found = jobs(failures -> JobAnswers.single(state, requester, id, failures));
    return found.isEmpty() ? Optional.empty() : Optional.of(response(state, requester, found));
  }

  /** Who is left out because of a bug is named in the log. */
  private List<Job> jobs(Function<Failures, List<Job>> found) {
    Failures failures = new Failures();
    List<Job> jobs = found.apply(failures);
    quarantine.failed(failures.all());
    return jobs;
  }

  /** Until an answer tells of the last change for certain, a later one tells more. */
  private static boolean isSettled(ClusterState state, Requester requester) {
    return RequestAuthorization.isCurrent(
        requester.asOf().getEpochSecond(), state.facts(), state.facts().jobsChanged());
  }

  /** What is told of a job changes by itself. Who cannot be asked is not kept. */
  private static boolean movesOn(Job job, Requester requester) {
    try {
      return JobTimes.moveOn(job, requester.now());
    } catch (RuntimeException | StackOverflowError unclear) {
      return true;
    }
  }

  private EncodedBody response(ClusterState state, Requester requester, List<Job> shown) {
    Instant planned = lastPlan.get();
    Shelf shelf = shelf(state, new Kind(requester.release(), requester.showFlags()));
    List<Bytes> parts = new ArrayList<>(shown.size() + 1);
    parts.add(Bytes.EMPTY);
    LargestNodes largestNodes = new LargestNodes(state);
    for (Job job : shown) {
      Bytes bytes = bytes(state, requester, job, largestNodes, shelf);
      if (bytes != null) {
        parts.add(bytes);
      }
    }
    ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES);
    head.putInt(parts.size() - 1)
        .putLong(requester.asOf().getEpochSecond())
        .putLong(WireTimes.seconds(planned));
    parts.set(0, Bytes.owning(head.array()));
    return new EncodedBody(parts);
  }

  /** Where the jobs of an answer are kept; those that are gone have made room by then. */
  private Shelf shelf(ClusterState state, Kind kind) {
    Shelf shelf;
    synchronized (this) {
      shelf = shelves.computeIfAbsent(kind, key -> new Shelf());
      shelf.turnBefore = shelf.turn;
      shelf.turn = ++turn;
      if (shelves.size() > MOST_SHELVES) {
        shelves.remove(oldest());
      }
    }
    int known = state.jobs().size();
    if (shelf.isFull || shelf.jobs.size() > known + known / PART_GONE + FEW_GONE) {
      shelf.forgetGone(state);
      shelf.isFull = false;
    }
    return shelf;
  }

  /**
   * Drops what nobody has asked for since {@code used} was asked for the time before; false if
   * there is no such shelf. Two that are asked for in turns would else throw each other away, and
   * each answer would be made anew as a whole.
   */
  private synchronized boolean dropUnused(Shelf used) {
    Kind oldest = oldest();
    return shelves.get(oldest).turn < used.turnBefore && shelves.remove(oldest) != null;
  }

  private Kind oldest() {
    Kind oldest = null;
    for (Map.Entry<Kind, Shelf> one : shelves.entrySet()) {
      if (oldest == null || one.getValue().turn < shelves.get(oldest).turn) {
        oldest = one.getKey();
      }
    }
    return oldest;
  }

  private void keep(Shelf shelf, JobId id, KeptJob kept) {
    if (shelf.isFull && !shelf.jobs.containsKey(id)) {
      return;
    }
    shelf.put(id, kept);
    while (jobBytes() > maxJobBytes) {
      if (!dropUnused(shelf)) {
        shelf.remove(id);
        shelf.isFull = true;
        return;
      }
    }
  }

  private synchronized long jobBytes() {
    long bytes = 0;
    for (Shelf shelf : shelves.values()) {
      bytes += shelf.bytes.get();
    }
    return bytes;
  }

  /** A job as it is sent; null if nothing can be told of it. */
  @SuppressWarnings("ReferenceEquality") // immutable: another reference is enough to encode anew
  private Bytes bytes(
      ClusterState state, Requester requester, Job job, LargestNodes largestNodes, Shelf shelf) {
    try {
      if (JobTimes.moveOn(job, requester.now())) {
        return encode(JobView.of(state, job, requester, largestNodes), requester);
      }
      Partition partition = state.partitions().get(job.partition()).orElse(null);
      SortedTable<PartitionName, Partition> all =
          JobLifecycle.isPending(job) && job.request().partitions().size() > 1
              ? state.partitions()
              : null;
      List<Step> steps = requester.detail() ? List.copyOf(state.stepsOf(job.id())) : List.of();
      KeptJob known = shelf.jobs.get(job.id());
      if (known != null
          && known.job() == job
          && known.partition() == partition
          && known.all() == all
          && known.config() == state.config()
          && known.qos() == state.accounting().qos()
          && known.steps().equals(steps)) {
        return known.bytes();
      }
      Bytes made = encode(JobView.of(state, job, requester, largestNodes), requester);
      keep(
          shelf,
          job.id(),
          new KeptJob(job, partition, all, state.config(), state.accounting().qos(), steps, made));
      return made;
    } catch (RuntimeException | StackOverflowError cause) {
      quarantine.failed(TASK, job.id(), job, cause);
      return brief(job, requester);
    }
  }

  private static Bytes brief(Job job, Requester requester) {
    try {
      return encode(JobView.brief(job, requester), requester);
    } catch (RuntimeException | StackOverflowError hopeless) {
      return null;
    }
  }

  private static Bytes encode(JobInfo job, Requester requester) {
    ByteBuf buffer = Unpooled.buffer(JOB_BYTES);
    JobInfoCodec.encode(job, new WireWriter(buffer), requester.release());
    byte[] bytes = new byte[buffer.readableBytes()];
    buffer.readBytes(bytes);
    return Bytes.owning(bytes);
  }
}
