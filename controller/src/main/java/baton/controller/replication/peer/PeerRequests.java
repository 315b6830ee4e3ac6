package baton.controller.replication.peer;

import baton.controller.replication.control.ControlEndpoint;
import baton.controller.replication.control.Frame;
import baton.controller.replication.group.AppendSequencer;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.KnownCommit;
import baton.controller.replication.group.Votes;
import baton.controller.replication.leadership.Promises;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.util.JavaUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes requests to Ratis and the control endpoint, off the event loops. A member's request must
 * carry the name in its certificate.
 *
 * <p>Thread-safe.
 */
public final class PeerRequests implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRequests.class);
  private static final int MOST_THREADS = 128;
  private static final long IDLE_SECONDS = 10;
  private static final String NOT_RUNNING = "this member is not running yet";

  private final ControlEndpoint control;
  private final int longestFrame;
  private final ThreadPoolExecutor threads;
  private volatile RaftServer server;
  private volatile BiFunction<String, byte[], CompletionStage<byte[]>> questions;
  private volatile BiFunction<String, byte[], CompletionStage<byte[]>> administration;
  private volatile Promises promises;
  private volatile AppendSequencer appends = new AppendSequencer();
  private volatile Consumer<String> connectionClosed = member -> {};
  private volatile KnownCommit known = KnownCommit.NOTHING;
  private final Map<String, String> objections = new ConcurrentHashMap<>();
  private final AtomicLong lostConnections = new AtomicLong();
  private volatile long leaderHeardNanos;

  PeerRequests(ControlEndpoint control, int longestFrame) {
    this.control = control;
    this.longestFrame = longestFrame;
    this.threads =
        new ThreadPoolExecutor(
            0,
            MOST_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            work -> {
              Thread thread = new Thread(work, "peer-request");
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * From now on members are answered.
   *
   * @param closed told of each member's connection that is closed
   */
  void serve(RaftServer serving, Consumer<String> closed) {
    connectionClosed = closed;
    appends = new AppendSequencer();
    server = serving;
  }

  /** Before the replica starts: how far the others say that the group is. */
  public void knowing(KnownCommit told) {
    known = told;
  }

  KnownCommit known() {
    return known;
  }

  /**
   * Refuses a candidate, this member or another, that may lack what is committed.
   *
   * @throws IOException with the reason
   */
  void requireCommitted(RequestVoteRequestProto request) throws IOException {
    Optional<String> objection = known.objection(request);
    if (objection.isPresent()) {
      String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
      String why = candidate + " must not lead: " + objection.get();
      if (!objection.get().equals(objections.put(candidate, objection.get()))) {
        LOG.warn("{}. The group is waiting for a controller with the complete log", why);
      }
      throw new IOException(why);
    }
  }

  void promising(Promises told) {
    promises = told;
  }

  /**
   * Returns who makes this member's votes and acknowledgements durable.
   *
   * @throws IOException while Ratis runs and that is not ready: a power cut could undo them
   */
  Promises promises() throws IOException {
    Promises ready = promises;
    if (ready == null) {
      throw new IOException(NOT_RUNNING);
    }
    return ready;
  }

  /** Waits until what leaders have sent is on the disk; for who stands for election. */
  void awaitWritten() throws IOException {
    appends.awaitWritten();
  }

  void stopServing() {
    server = null;
    promises = null;
    connectionClosed = member -> {};
  }

  /** What members ask beyond Raft is answered by that, which is told their names. */
  public void answer(BiFunction<String, byte[], CompletionStage<byte[]>> asked) {
    questions = asked;
  }

  /** What administrators ask who were let in is answered by that, which is told no name. */
  public void answerAdministrators(Function<byte[], CompletionStage<byte[]>> asked) {
    administration = (nobody, question) -> asked.apply(question);
  }

  /** A member's connection is closed. */
  void closed(String member) {
    lostConnections.incrementAndGet();
    connectionClosed.accept(member);
  }

  long lostConnections() {
    return lostConnections.get();
  }

  int longestFrame() {
    return longestFrame;
  }

  /** Returns when a leader was last heard, by System.nanoTime; 0 for never. */
  public long leaderHeardNanos() {
    return leaderHeardNanos;
  }

  /** Carries a request out; the answer comes once, on any thread. */
  void handle(ControlEndpoint.Visitor visitor, Frame frame, Consumer<Frame> answer) {
    try {
      threads.execute(() -> {
        try {
          carryOut(visitor, frame, answer);
        } catch (IOException | RuntimeException e) {
          LOG.debug("{} of {} failed", frame.kind(), visitor.member(), e);
          answer.accept(Frame.failure(frame.number(), sentence(e)));
        }
      });
    } catch (RejectedExecutionException busy) {
      answer.accept(Frame.failure(frame.number(), "busy"));
    }
  }

  private static String sentence(Throwable failure) {
    return FailureText.of(JavaUtils.unwrapCompletionException(failure));
  }

  private void carryOut(ControlEndpoint.Visitor visitor, Frame frame, Consumer<Frame> answer)
      throws IOException {
    switch (frame.kind()) {
      case VOTE, APPEND, SNAPSHOT, ELECTION ->
          answer.accept(
              new Frame(
                  Frame.Kind.ANSWER, frame.number(), raft(visitor.member(), frame).toByteArray()));
      case CLIENT -> client(visitor.member(), frame, answer);
      case CONTROL ->
          answer.accept(
              new Frame(Frame.Kind.ANSWER, frame.number(), control.answer(visitor, frame.body())));
      case ENTER ->
          answer.accept(
              new Frame(Frame.Kind.ANSWER, frame.number(), control.enter(visitor, frame.body())));
      case QUESTION -> question(visitor, frame, answer);
      case ANSWER, FAILURE -> answer.accept(Frame.failure(frame.number(), "not a request"));
    }
  }

  private static void reply(CompletionStage<byte[]> stage, Frame frame, Consumer<Frame> answer) {
    var _ =
        stage.whenComplete((body, failure) ->
            answer.accept(
                failure == null
                    ? new Frame(Frame.Kind.ANSWER, frame.number(), body)
                    : Frame.failure(frame.number(), sentence(failure))));
  }

  private RaftServer serving() throws IOException {
    RaftServer serving = server;
    if (serving == null) {
      throw new IOException(NOT_RUNNING);
    }
    return serving;
  }

  private org.apache.ratis.thirdparty.com.google.protobuf.MessageLite raft(
      String member, Frame frame) throws IOException {
    RaftServer serving = serving();
    CodedInputStream in = CodedInputStream.newInstance(frame.body());
    return switch (frame.kind()) {
      case VOTE -> {
        RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(in);
        check(member, serving, request.getServerRequest());
        Promises durable = promises();
        requireCommitted(request);
        RequestVoteReplyProto reply = Votes.vote(serving, request);
        if (!request.getPreVote()) {
          durable.voted(); // who only asks whether he would be elected is promised nothing
        }
        yield reply;
      }
      case APPEND -> {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(in);
        check(member, serving, request.getServerRequest());
        leaderHeardNanos = System.nanoTime();
        yield appends.append(serving, request, promises());
      }
      case SNAPSHOT -> {
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(in);
        check(member, serving, request.getServerRequest());
        leaderHeardNanos = System.nanoTime();
        Promises durable = promises();
        InstallSnapshotReplyProto reply = appends.install(serving, request);
        durable.received(request);
        yield reply;
      }
      case ELECTION -> {
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(in);
        check(member, serving, request.getServerRequest());
        yield serving.startLeaderElection(request);
      }
      case CLIENT, CONTROL, ENTER, QUESTION, ANSWER, FAILURE ->
          throw new IllegalArgumentException("no such request");
    };
  }

  private static void check(String member, RaftServer serving, RaftRpcRequestProto request)
      throws IOException {
    String claimed = request.getRequestorId().toStringUtf8();
    if (!claimed.equals(member)) {
      throw new IOException(member + " claims to be " + claimed);
    }
    if (!request.getReplyId().toStringUtf8().equals(serving.getId().toString())) {
      throw new IOException("this is " + serving.getId());
    }
  }

  /** Who was removed may have a good certificate still, and must not be heard. */
  private void client(String member, Frame frame, Consumer<Frame> answer) throws IOException {
    RaftServer serving = serving();
    RaftClientRequest request = ClientWire.request(frame.body(), serving.getId());
    RaftServer.Division division = serving.getDivision(request.getRaftGroupId());
    if (division.getInfo().isLeader()
        && division.getRaftConf().getPeer(RaftPeerId.valueOf(member)) == null) {
      throw new IOException(member + " is not a member");
    }
    reply(serving.submitClientRequestAsync(request).thenApply(ClientWire::encode), frame, answer);
  }

  private void question(ControlEndpoint.Visitor visitor, Frame frame, Consumer<Frame> answer)
      throws IOException {
    BiFunction<String, byte[], CompletionStage<byte[]>> asked =
        visitor.administrator() ? administration : questions;
    if (asked == null) {
      throw new IOException("this controller is starting and accepts no requests yet");
    }
    reply(asked.apply(visitor.member(), frame.body()), frame, answer);
  }

  @Override
  public void close() {
    server = null;
    threads.shutdownNow();
  }
}
