package baton.shadow.compare;

import baton.controller.model.ClusterState;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReservationName;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.message.UpdatePartitionRequest;
import baton.protocol.net.frame.OverheardMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one answer of slurmctld's with Baton's.
 *
 * <p>Who asked is not known. Of the answers for each user who may have ({@link
 * PossibleRequesters}), that with the fewest unexplained differences counts.
 */
public final class AnswerVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerVerifier.class);

  /** time() tells the second as of the kernel's last tick, which is that long ago at most. */
  private static final Duration CLOCK_TICK = Duration.ofMillis(10);

  /**
   * The asker has the latest answer already or has reached a backup, or slurmctld's disk has
   * failed.
   */
  private static final Set<Long> SAY_NOTHING =
      Set.of(
          SlurmError.SLURM_NO_CHANGE_IN_DATA.wireNumber(),
          SlurmError.ESLURM_WRITING_TO_FILE.wireNumber(),
          SlurmError.ESLURM_IN_STANDBY_MODE.wireNumber(),
          SlurmError.ESLURM_IN_STANDBY_USE_BACKUP.wireNumber());

  private final OwnAnswers answers;
  private final DifferenceGroups state;
  private final DifferenceGroups clients;

  /**
   * @param state where the comparison of the state is added up
   * @param clients where the comparison of answers to clients is
   */
  public AnswerVerifier(OwnAnswers answers, DifferenceGroups state, DifferenceGroups clients) {
    this.answers = answers;
    this.state = state;
    this.clients = clients;
  }

  /**
   * Compares, and adds what it finds. Takes as long as Baton needs to answer.
   *
   * @param states what was saved around the moment of the exchange, the latest last; at least one
   */
  public void judge(ObservedRpc exchange, List<ClusterState> states) throws InterruptedException {
    judge(exchange, states, true);
  }

  /**
   * The same.
   *
   * @param isSaved whether the states certainly have all that slurmctld knew
   * @return false if they may not, and something differs: nothing was added then
   */
  boolean judge(ObservedRpc exchange, List<ClusterState> states, boolean isSaved)
      throws InterruptedException {
    if (SAY_NOTHING.contains(code(exchange.answer()))
        || isAboutWhatIsGone(exchange, states.getLast())) {
      return true;
    }
    DifferenceGroups findings = exchange.origin() == ObservedRpc.Origin.CLIENT ? clients : state;
    AnswerComparison.Result nearest = null;
    long fewest = Long.MAX_VALUE;
    List<Object> toAll = new ArrayList<>();
    String host = PossibleRequesters.host(exchange, states);
    ChangingRecords motion = ChangingRecords.between(states, exchange.asked(), exchange.at());
    List<Caller> askers = List.copyOf(PossibleRequesters.of(exchange, states));
    for (Caller asker : askers) {
      List<Object> ours = answers(exchange, states, asker, host);
      toAll.addAll(ours);
      AnswerComparison.Result found =
          RaisedCpus.leftOut(compare(exchange, motion, ours), states.getLast());
      long unexplained = findings.unexplained(exchange.release(), found);
      if (unexplained < fewest) {
        nearest = found;
        fewest = unexplained;
      }
      if (fewest == 0) {
        break;
      }
    }
    if (fewest > 0 && !isSaved) {
      return false;
    }
    if (nearest != null) {
      findings.add(
          exchange,
          fewest == 0 || askers.size() == 1
              ? nearest
              : whoeverAsked(nearest, compare(exchange, motion, toAll)));
    }
    return true;
  }

  /**
   * The real asker may have more rights than one of those who were guessed, and fewer than another.
   * So which records he sees, and whether he is turned away, differs only if it does for all.
   *
   * @param ofAll the comparison with the answers to all who were guessed
   */
  private static AnswerComparison.Result whoeverAsked(
      AnswerComparison.Result nearest, AnswerComparison.Result ofAll) {
    Set<List<String>> certain = new HashSet<>();
    for (Difference one : ofAll.differences()) {
      if (!one.moving()) {
        certain.add(List.of(one.path(), one.key()));
      }
    }
    List<Difference> left =
        nearest.differences().stream()
            .filter(
                one -> !one.mayDependOnRights() || certain.contains(List.of(one.path(), one.key())))
            .toList();
    return new AnswerComparison.Result(left, nearest.records(), nearest.moving());
  }

  private List<Object> answers(
      ObservedRpc exchange, List<ClusterState> states, Caller asker, String host)
      throws InterruptedException {
    List<Object> ours = new ArrayList<>();
    Instant earliest = exchange.asked().minus(CLOCK_TICK);
    if (earliest.getEpochSecond() != exchange.at().getEpochSecond()) {
      // slurmctld read its clock somewhere between
      ours.add(answer(states.get(0), exchange.at(earliest), asker, host));
    }
    for (ClusterState one : states) {
      ours.add(answer(withoutCreated(one, exchange), exchange, asker, host));
    }
    return ours;
  }

  /**
   * True if slurmctld has deleted a reservation or partition, or changed one that no longer exists.
   * No saved state need show it as it was then: its jobs may have been cancelled a second before.
   */
  private static boolean isAboutWhatIsGone(ObservedRpc exchange, ClusterState last) {
    Collection<?> names =
        switch (exchange.type()) {
          case REQUEST_DELETE_RESERVATION, REQUEST_UPDATE_RESERVATION ->
              last.reservations().values().stream().map(one -> one.name().value()).toList();
          case REQUEST_DELETE_PARTITION, REQUEST_UPDATE_PARTITION ->
              last.partitions().values().stream().map(one -> one.name().value()).toList();
          default -> null;
        };
    return names != null
        && code(exchange.answer()) == 0
        && (exchange.type() == MessageType.REQUEST_DELETE_RESERVATION
            || exchange.type() == MessageType.REQUEST_DELETE_PARTITION
            || !names.contains(RecordFields.value(exchange.question(), "name")));
  }

  /** A later state has what the request needed, such as a new account, but also its result. */
  private static ClusterState withoutCreated(ClusterState state, ObservedRpc exchange) {
    if (exchange.type() == MessageType.REQUEST_CREATE_PARTITION
        && code(exchange.answer()) == 0
        && exchange.question() instanceof UpdatePartitionRequest made) {
      return state.without(PartitionName.of(made.name()));
    }
    if (exchange.answer() instanceof ReservationName made) {
      for (Reservation one : state.reservations().values()) {
        if (one.name().value().equals(made.name())) {
          return state.without(one.name());
        }
      }
    }
    return state;
  }

  private static AnswerComparison.Result compare(
      ObservedRpc exchange, ChangingRecords motion, List<Object> ours) {
    Object theirs = exchange.answer() == null ? exchange.answerType() : exchange.answer();
    String name = exchange.type().name();
    return refusal(name, theirs, ours)
        .orElseGet(() ->
            AnswerComparison.of(
                name, theirs, ours, motion::moves, motion.concerns(exchange.question())));
  }

  /**
   * A request that slurmctld accepts changes its job, so the job is always in motion. Baton's
   * refusal counts all the same if it refuses in every state, and in one for a lasting reason.
   */
  private static Optional<AnswerComparison.Result> refusal(
      String name, Object theirs, List<Object> ours) {
    if (ours.stream().anyMatch(one -> code(one) == 0)) {
      return Optional.empty();
    }
    return ours.stream()
        .map(one -> AnswerComparison.of(name, theirs, List.of(one), any -> false, false))
        .filter(
            found -> found.differences().stream().anyMatch(TransientDifferences::isLastingRefusal))
        .findFirst();
  }

  /** The body, or what stands for it; a fault of Baton's is a difference like others. */
  private Object answer(ClusterState state, ObservedRpc exchange, Caller asker, String host)
      throws InterruptedException {
    try {
      Optional<OverheardMessage> answer = answers.answer(state, exchange, asker, host);
      return answer.map(told -> told.body() == null ? told.type() : told.body()).orElse(null);
    } catch (RuntimeException fault) {
      LOG.warn("Baton's handler for {} failed in the comparison", exchange.type(), fault);
      return "a fault: " + fault;
    }
  }

  /** The error's number; 0 for an answer that is no refusal. */
  private static long code(Object answer) {
    return answer instanceof ReturnCode plain
        ? plain.returnCode()
        : answer instanceof ReturnCodeMessage told ? told.returnCode() : 0;
  }
}
