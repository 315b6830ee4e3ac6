package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.DbdAnswered;
import baton.controller.command.JobRecordIndex;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.accounting.PackedMessages;
import baton.protocol.message.AccountedJob;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobId;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdJobSuspend;
import baton.protocol.message.DbdMessages;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.MessageType;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends queued messages to slurmdbd in order, in batches. slurmdbd returns the same error for an
 * invalid message and a database outage. A repeatedly refused message therefore waits until
 * slurmdbd accepts another job. If it is still refused, it is logged and dropped to unblock the
 * queue.
 */
final class DbdSender {
  /** Commits a command and waits for that. */
  @FunctionalInterface
  interface Commits {
    /**
     * Returns when it is carried out.
     *
     * @throws RefusedCommand if it cannot be carried out
     * @throws IOException if it is not known whether it was
     */
    void commit(Command command) throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(DbdSender.class);
  private static final String TASK = "processing slurmdbd's";
  private static final int MOST_MESSAGES = 1000;
  private static final long MOST_BYTES = 16 << 20;
  private static final int TRIES = 5;
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int DATABASE_IS_AWAY = 7000;

  /** For these, slurmdbd uses its database connection unchecked, and exits if that is closed. */
  private static final Set<MessageType> UNCHECKED =
      Set.of(MessageType.DBD_ADD_RESV, MessageType.DBD_MODIFY_RESV, MessageType.DBD_REMOVE_RESV);

  private final DbdSession session;
  private final ClusterLog log;
  private final Commits commits;
  private final DbdSuspensions suspensions;
  private final DbdScripts scripts;
  private final TimeSource time;
  private final Quarantine quarantine;

  /** Messages that slurmdbd may have had, and whose answers were lost or not read. */
  private final Set<DbdMessageId> inDoubt;

  private DbdMessageId refused;
  private int refusals;
  private long refusedNanos;

  /** How many go together: fewer while one is looked for that cannot be sent. */
  private int most = MOST_MESSAGES;

  DbdSender(
      DbdSession session,
      ClusterLog log,
      Commits commits,
      RefusedScripts refusedScripts,
      TimeSource time,
      Quarantine quarantine) {
    this.time = time;
    this.quarantine = quarantine;
    this.session = session;
    this.log = log;
    this.commits = commits;
    this.inDoubt =
        log.state().dbdMessages().keys().stream()
            .limit(MOST_MESSAGES)
            .collect(Collectors.toCollection(HashSet::new));
    this.suspensions = new DbdSuspensions(session);
    this.scripts = new DbdScripts(session, log, refusedScripts, quarantine);
  }

  /** Sends what is first, and returns how many messages were answered. */
  int sendNext(ClusterState state) throws IOException {
    List<DbdMessage> next = next(state);
    boolean waits = refusals > 0 && time.monotonicNanos() - refusedNanos < RETRY_NANOS;
    if (next.isEmpty() || waits) {
      return 0;
    }
    Answers answers = new Answers();
    try {
      send(state, next, answers);
      most = Math.min(2 * most, MOST_MESSAGES);
    } catch (RuntimeException | StackOverflowError unsayable) {
      if (next.size() > 1) {
        // nothing was sent: one of them cannot be, and is found by sending fewer
        most = next.size() / 2;
        return 1;
      }
      if (isHopeless(next.get(0), unsayable.toString(), 0)) {
        refusals = 0;
        answers.leaveOut(next.get(0), unsayable);
      }
    }
    scripts.send(state, answers.wanted); // also for a probe
    if (answers.last == null) {
      return 0;
    }
    commit(answers);
    return answers.count;
  }

  /** What throws here does so before anything is sent. */
  private void send(ClusterState state, List<DbdMessage> next, Answers answers) throws IOException {
    DbdMessage first = next.get(0);
    if (isSuspension(first)) {
      Bytes message = packed(first);
      DbdJobSuspend body =
          (DbdJobSuspend) PersistentMessage.decode(message, session.release()).body();
      if (suspensions.isKnown(state.config().clusterName(), body)) {
        answers.done(first);
      } else {
        answers.take(first, session.call(message));
        suspensions.answered();
      }
    } else if (next.size() == 1) {
      answers.take(first, sendAlone(first));
    } else {
      together(next, answers);
    }
  }

  /**
   * Without an index, slurmdbd looks for the record that a resize ends under the time of that
   * resize, and leaves the right one open for ever. The index is missing if the job was resized
   * before slurmdbd had answered its start.
   */
  private Bytes sendAlone(DbdMessage message) throws IOException {
    if (isUnchecked(message)) {
      return sendIfDatabaseAnswers(message);
    }
    DbdJobComplete end = resizeWithoutIndex(message);
    if (end == null) {
      return session.call(packed(message));
    }
    long index =
        StoredRecords.find(
                session, log.state().config().clusterName(), end.jobId(), end.submitTime())
            .map(AccountedJob::databaseIndex)
            .orElse(0L);
    Message indexed =
        new Message(MessageType.DBD_JOB_COMPLETE, end.toBuilder().databaseIndex(index).build());
    return session.call(PersistentMessage.encode(indexed, session.release()));
  }

  /** A query makes slurmdbd reconnect. If that fails, its answer stands for the message's. */
  private Bytes sendIfDatabaseAnswers(DbdMessage message) throws IOException {
    Bytes packed = packed(message);
    Bytes answer = session.call(PersistentMessage.encode(SessionWatch.QUERY, session.release()));
    boolean isAway =
        session.read(answer).body() instanceof PersistReturnCode code
            && code.returnCode() == DATABASE_IS_AWAY;
    return isAway ? answer : session.call(packed);
  }

  private static boolean isUnchecked(DbdMessage message) {
    return PackedMessages.type(message).filter(UNCHECKED::contains).isPresent();
  }

  private DbdJobComplete resizeWithoutIndex(DbdMessage message) {
    boolean isEnd = PackedMessages.type(message).orElse(null) == MessageType.DBD_JOB_COMPLETE;
    return isEnd
            && body(message) instanceof DbdJobComplete end
            && end.databaseIndex() == 0
            && end.jobState() == JobFlag.RESIZING.bit()
        ? end
        : null;
  }

  private void commit(Answers answers) throws IOException {
    DbdAnswered answered =
        DbdAnswered.builder()
            .time(log.now())
            .last(answers.last)
            .refused(answers.refused)
            .records(List.copyOf(answers.records))
            .build();
    try {
      commits.commit(answered);
    } catch (RefusedCommand why) {
      // slurmdbd finds jobs without its numbers for them, too; what it has must not be sent again
      quarantine.failed(TASK, "indexes for " + answered.records(), null, why);
      commits.commit(answered.toBuilder().records(List.of()).build());
    }
  }

  /** As many as go together; one that may need a query first goes alone. */
  private List<DbdMessage> next(ClusterState state) {
    List<DbdMessage> next = new ArrayList<>();
    long bytes = 0;
    for (DbdMessage message : state.dbdMessages().values()) {
      boolean alone =
          isSuspension(message) || isUnchecked(message) || resizeWithoutIndex(message) != null;
      bytes += message.message().length();
      if (next.size() == most || (!next.isEmpty() && (alone || bytes > MOST_BYTES))) {
        break;
      }
      next.add(message);
      if (alone) {
        break;
      }
    }
    return next;
  }

  private static boolean isSuspension(DbdMessage message) {
    return PackedMessages.type(message)
        .filter(type -> type == MessageType.DBD_JOB_SUSPEND)
        .isPresent();
  }

  private void together(List<DbdMessage> next, Answers answers) throws IOException {
    List<Bytes> packed = new ArrayList<>(next.size());
    for (DbdMessage message : next) {
      packed.add(packed(message));
    }
    DbdMessages all = DbdMessages.builder().messages(packed).build();
    Message question = new Message(MessageType.DBD_SEND_MULT_MSG, all);
    Message answer =
        session.read(session.call(PersistentMessage.encode(question, session.release())));
    if (!(answer.body() instanceof DbdMessages told) || told.messages() == null) {
      throw DbdSession.refusal(MessageType.DBD_SEND_MULT_MSG, answer);
    }
    for (int i = 0; i < told.messages().size() && i < next.size(); i++) {
      if (!answers.take(next.get(i), told.messages().get(i))) {
        // it goes on behind a start that it has refused
        next.subList(i, next.size()).forEach(unread -> inDoubt.add(unread.id()));
        return;
      }
    }
  }

  private DbdJobStart start(DbdMessage message) {
    boolean isStart = PackedMessages.type(message).orElse(null) == MessageType.DBD_JOB_START;
    return isStart && body(message) instanceof DbdJobStart start ? start : null;
  }

  private Object body(DbdMessage message) {
    try {
      return PersistentMessage.decode(packed(message), session.release()).body();
    } catch (RuntimeException unsayable) {
      return null; // it is found in its turn
    }
  }

  private Bytes packed(DbdMessage message) {
    return PackedMessages.in(session.release(), message);
  }

  /** All that a message says, for the log: nobody else will have it. */
  private static String whole(DbdMessage message) {
    try {
      Release release = Release.of(message.protocolVersion()).orElseThrow();
      return String.valueOf(PersistentMessage.decode(message.message(), release).body());
    } catch (RuntimeException unreadable) {
      return "of protocol version "
          + message.protocolVersion()
          + ", in hexadecimal "
          + HexFormat.of().formatHex(message.message().toByteArray());
    }
  }

  /** What became of the messages of one call. */
  private final class Answers {
    private final List<DbdScripts.Wanted> wanted = new ArrayList<>();
    private final List<JobRecordIndex> records = new ArrayList<>();
    private DbdMessageId last;
    private int count;
    private int refused;

    private void done(DbdMessage message) {
      inDoubt.remove(message.id());
      last = message.id();
      count++;
    }

    /** It will never be sent. */
    private void leaveOut(DbdMessage message, Throwable why) {
      refused++;
      LOG.error("{} cannot be sent to slurmdbd and is dropped", whole(message), why);
      done(message);
    }

    /** False if the message, and with it those after it, are to be sent again. */
    private boolean take(DbdMessage message, Bytes answer) throws IOException {
      long code = code(message, answer);
      if (code != 0) {
        if (!isHopeless(message, "error " + code, code) || !takesAnother(message)) {
          return false;
        }
        code = code(message, sendAlone(message));
        refusals = 0;
      }
      if (code != 0 && takesWithoutCommandLine(message)) {
        LOG.warn(
            "slurmdbd refuses {} with error {}: it is stored without its command line",
            whole(message),
            code);
      } else if (code != 0) {
        refused++;
        LOG.error("slurmdbd refuses {} with error {}: the record is dropped", whole(message), code);
      }
      done(message);
      return true;
    }

    private long code(DbdMessage message, Bytes answer) {
      try {
        return read(message, answer);
      } catch (IOException | RuntimeException unreadable) {
        // it has the message, and must not get it twice
        quarantine.failed(TASK, "response to " + whole(message), null, unreadable);
        return 0;
      }
    }

    /** A step's command line may be more than the database has room for, or can hold. */
    private boolean takesWithoutCommandLine(DbdMessage refused) throws IOException {
      if (!(body(refused) instanceof DbdStepStart step) || step.submitLine() == null) {
        return false;
      }
      Message shorter =
          new Message(MessageType.DBD_STEP_START, step.toBuilder().submitLine(null).build());
      return code(refused, session.call(PersistentMessage.encode(shorter, session.release()))) == 0;
    }

    /** Whether slurmdbd can write. Each try looks further on. */
    private boolean takesAnother(DbdMessage refused) throws IOException {
      List<DbdMessage> probe =
          WriteProbe.choose(
              refused,
              log.state().dbdMessages().from(refused.id().next()).values(),
              refusals - TRIES,
              DbdSender.this::body);
      for (DbdMessage message : probe) {
        if (code(message, session.call(packed(message))) != 0) {
          return false;
        }
      }
      return !probe.isEmpty();
    }

    private long read(DbdMessage message, Bytes answer) throws IOException {
      Message told = session.read(answer);
      if (told.body() instanceof DbdJobId id) {
        DbdJobStart start = start(message);
        if (start != null) {
          wanted.add(DbdScripts.Wanted.of(start, id, inDoubt.contains(message.id())));
        }
        if (id.returnCode() == 0 && id.databaseIndex() != 0) {
          records.add(record(id, start));
        }
        return id.returnCode();
      }
      return told.body() instanceof PersistReturnCode plain ? plain.returnCode() : 0;
    }
  }

  /** The job may have been requeued or resized since, and have another record by now. */
  private static JobRecordIndex record(DbdJobId answer, DbdJobStart asked) {
    return JobRecordIndex.builder()
        .jobId(answer.jobId())
        .index(answer.databaseIndex())
        .submitted(asked == null ? 0 : asked.submitTime())
        .eligible(asked == null ? 0 : asked.eligibleTime())
        .build();
  }

  /** Whether a message has been tried often enough; {@code code} is slurmdbd's, or 0. */
  private boolean isHopeless(DbdMessage message, String why, long code) {
    refusedNanos = time.monotonicNanos();
    refusals = message.id().equals(refused) ? refusals + 1 : 1;
    refused = message.id();
    if (Integer.bitCount(refusals) == 1) {
      LOG.warn("message {} cannot be delivered to slurmdbd yet: {}", message.id(), why);
    }
    return refusals >= TRIES && code != DATABASE_IS_AWAY;
  }
}
