package baton.controller.replication;

import baton.controller.fault.FaultHandler;
import baton.controller.replication.leadership.LeaderLink;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.proposal.LogFrame;
import baton.controller.replication.state.DigestChecks;
import baton.controller.snapshot.Digests;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.StateDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the members' states (I4), on the leader. Each member digests its state at a mark in the
 * log. If the digests differ, the quorum's digest is committed, and every member with a different
 * one stops, even the leader.
 */
final class ReplicaComparison {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);
  private static final Duration ASK_AGAIN = Duration.ofSeconds(1);
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(10).toNanos();

  /** A member that digests a long state, or is busy with a snapshot, is asked again. */
  private static final int MOST_QUESTIONS = 60;

  private final ClientId clientId = ClientId.randomId();
  private final RaftGroupId groupId;
  private final RaftServer.Division division;
  private final LeaderLink others;
  private final DigestChecks<?> checks;
  private final BiFunction<LogFrame.Kind, byte[], CompletionStage<LogPosition>> log;
  private final FaultHandler faults;
  private final LongAdder compared = new LongAdder();
  private final AtomicBoolean underWay = new AtomicBoolean();
  private volatile long lastIndex;
  private volatile long lastNanos = System.nanoTime();

  /**
   * What a comparison found.
   *
   * @param agreed the digest that a majority has; empty when no majority agrees, or too few
   *     answered
   * @param byMember the digest of each member that said one
   */
  record DigestVote(Optional<StateDigest> agreed, Map<String, StateDigest> byMember) {
    boolean allAgree() {
      return byMember.values().stream().distinct().count() == 1;
    }

    @Override
    public String toString() {
      return byMember.entrySet().stream()
          .map(member -> member.getKey() + " has " + member.getValue().sha256())
          .sorted()
          .collect(Collectors.joining(", "));
    }
  }

  /**
   * @param log submits an entry while this member leads; fails when it was not committed
   */
  ReplicaComparison(
      RaftGroupId groupId,
      RaftServer.Division division,
      LeaderLink others,
      DigestChecks<?> checks,
      BiFunction<LogFrame.Kind, byte[], CompletionStage<LogPosition>> log,
      FaultHandler faults) {
    this.groupId = groupId;
    this.division = division;
    this.others = others;
    this.checks = checks;
    this.log = log;
    this.faults = faults;
  }

  /**
   * Compares when there is another snapshot, which tells that much has changed, and ten minutes
   * after the last time if anything has.
   *
   * @param index of the last entry that is applied here
   * @param snapshot the newest here
   */
  void runIfDue(long index, LogPosition snapshot) {
    long sinceNanos = System.nanoTime() - lastNanos;
    boolean due = snapshot.index() > lastIndex || sinceNanos > LONGEST_PAUSE_NANOS;
    if (index <= lastIndex || !due || !underWay.compareAndSet(false, true)) {
      return;
    }
    var _ =
        run()
            .whenComplete((finding, failure) -> {
              lastNanos = System.nanoTime();
              lastIndex = division.getInfo().getLastAppliedIndex();
              underWay.set(false);
              if (failure != null) {
                LOG.debug("the controllers' states could not be compared", failure);
              }
            });
  }

  /** Returns how often all members' states were found to be the same. */
  long compared() {
    return compared.sum();
  }

  /** Compares; completes once members that differ have been told. */
  CompletionStage<DigestVote> run() {
    return log.apply(LogFrame.Kind.MARK, new byte[0])
        .thenCompose(this::digests)
        .thenCompose(this::judge);
  }

  private CompletionStage<Map<String, StateDigest>> digests(LogPosition mark) {
    Map<String, CompletableFuture<Optional<StateDigest>>> asked = new HashMap<>();
    for (RaftPeer peer : division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER)) {
      RaftPeerId member = peer.getId();
      asked.put(
          member.toString(),
          member.equals(division.getId())
              ? checks.at(mark).thenApply(Optional::of)
              : digestAt(member, mark, MOST_QUESTIONS));
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> {
          Map<String, StateDigest> said = new HashMap<>();
          asked.forEach(
              (member, digest) -> digest.join().ifPresent(known -> said.put(member, known)));
          return said;
        });
  }

  private CompletableFuture<Optional<StateDigest>> digestAt(
      RaftPeerId member, LogPosition mark, int questions) {
    return others
        .send(question(member, mark))
        .handle((reply, failure) -> failure == null ? answered(reply, mark) : DigestResponse.LATER)
        .thenCompose(answer ->
            answer.isFinal() || questions <= 1
                ? CompletableFuture.completedFuture(answer.digest())
                : CompletableFuture.supplyAsync(
                        () -> null,
                        CompletableFuture.delayedExecutor(
                            ASK_AGAIN.toMillis(), TimeUnit.MILLISECONDS))
                    .thenCompose(waited -> digestAt(member, mark, questions - 1)));
  }

  /** What a member said; {@code isFinal} when asking again would bring nothing else. */
  private record DigestResponse(boolean isFinal, Optional<StateDigest> digest) {
    static final DigestResponse LATER = new DigestResponse(false, Optional.empty());
    static final DigestResponse NONE = new DigestResponse(true, Optional.empty());
  }

  private static DigestResponse answered(RaftClientReply reply, LogPosition mark) {
    if (!reply.isSuccess()) {
      return DigestResponse.LATER;
    }
    ByteString content = reply.getMessage().getContent();
    // a member of an earlier version takes this for another question, and answers its term
    return content.size() == Digests.SHA256_BYTES
        ? new DigestResponse(
            true,
            Optional.of(new StateDigest(mark, HexFormat.of().formatHex(content.toByteArray()))))
        : DigestResponse.NONE;
  }

  private RaftClientRequest question(RaftPeerId member, LogPosition mark) {
    return RaftClientRequest.newBuilder()
        .setClientId(clientId)
        .setServerId(member)
        .setGroupId(groupId)
        .setCallId(CallId.getAndIncrement())
        .setType(RaftClientRequest.staleReadRequestType(0))
        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(DigestChecks.encode(mark))))
        .build();
  }

  /** The mark that another member asks for. */
  static LogPosition mark(Message question) {
    return DigestChecks.decodeMark(question.getContent().toByteArray());
  }

  static Message answer(StateDigest digest) {
    return Message.valueOf(
        UnsafeByteOperations.unsafeWrap(HexFormat.of().parseHex(digest.sha256())));
  }

  private CompletionStage<DigestVote> judge(Map<String, StateDigest> said) {
    int members = division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).size();
    Optional<StateDigest> agreed = majority(said, members);
    DigestVote finding = new DigestVote(agreed, said);
    if (finding.allAgree()) {
      if (said.size() == members) {
        compared.increment();
      }
      return CompletableFuture.completedStage(finding);
    }
    if (agreed.isEmpty()) {
      // to stop one of them would be a guess
      faults.report(
          "the controllers' states differ (I4), and no quorum agrees",
          new IllegalStateException(finding.toString()));
      return CompletableFuture.completedStage(finding);
    }
    LOG.error(
        "the controllers' states differ (I4): {}. The controller that diverged stops", finding);
    return log.apply(LogFrame.Kind.VERIFY, DigestChecks.encode(agreed.get()))
        .thenApply(verified -> finding);
  }

  private static Optional<StateDigest> majority(Map<String, StateDigest> said, int members) {
    Map<StateDigest, List<StateDigest>> equal =
        said.values().stream().collect(Collectors.groupingBy(Function.identity()));
    return equal.entrySet().stream()
        .filter(group -> group.getValue().size() > members / 2)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns the position of what was committed; throws when it was not. */
  static LogPosition positionOf(CommitOutcome<?> outcome) {
    if (outcome instanceof CommitOutcome.Committed<?> committed) {
      return committed.position();
    }
    throw new IllegalStateException("the comparison could not be logged: " + outcome);
  }
}
