package baton.controller.dispatch.dbd;

import baton.protocol.message.AssociationRecord;
import baton.protocol.message.DbdAssociationList;
import baton.protocol.message.DbdJobId;
import baton.protocol.message.DbdJobList;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdMessages;
import baton.protocol.message.DbdQosList;
import baton.protocol.message.DbdResourceList;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.DbdTresList;
import baton.protocol.message.DbdUserList;
import baton.protocol.message.DbdWckeyList;
import baton.protocol.message.MessageType;
import baton.protocol.message.OptionalAssociationCondition;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.message.QosRecord;
import baton.protocol.message.TresRecord;
import baton.protocol.message.UserRecord;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Answers as slurmdbd does, and notes what it was told. What goes wrong is set by the test. */
public final class FakeSlurmdbd implements Slurmdbd {
  /** A step with this command line is refused. */
  static final String NO_ROOM = "srun with a long line";

  public final List<Message> told = new ArrayList<>();
  final Map<MessageType, Long> refused = new HashMap<>();

  /** Jobs whose start it refuses. */
  final Set<JobId> refusedJobs = new HashSet<>();

  final List<AssociationRecord> associations = new ArrayList<>();
  private List<QosRecord> qos = List.of();

  /** So many queries for QOS are aborted by the database: slurmdbd lists none. */
  int abortedQosQueries;

  /** What happens once, after the QOS were listed and before the answer arrives. */
  Runnable afterListingQos = () -> {};

  /** What happens while associations are listed. */
  Runnable whileListing = () -> {};

  List<TresRecord> tres = List.of();
  final List<UserRecord> users = new ArrayList<>();
  DbdJobList jobs = DbdJobList.builder().jobs(List.of()).build();
  boolean isAway;

  /** So many queries for associations are aborted by the database: slurmdbd lists none. */
  int abortedQueries;

  /** CommitDelay: a session that has registered sees associations as they were then. */
  boolean delaysCommits;

  /** The connection breaks after the next message of this type was heard, before its answer. */
  MessageType breaksAfter;

  /** Sessions from before the last restart are closed. */
  int restarts;

  /** Attempts to connect while it was away. */
  int missedConnections;

  private long lastIndex = 100;

  @Override
  public DbdSession connect() throws IOException {
    if (isAway) {
      missedConnections++;
      throw new IOException("nobody there");
    }
    return new Session();
  }

  void keepQos(QosRecord one) {
    qos = List.of(one);
  }

  /** It has these associations from now on. */
  void keep(List<AssociationRecord> these) {
    associations.clear();
    associations.addAll(these);
  }

  /** The types of what was told, beside what every connection begins with. */
  List<MessageType> records() {
    return told.stream()
        .map(Message::type)
        .filter(type -> !type.name().startsWith("DBD_GET_"))
        .filter(type -> type != MessageType.DBD_REGISTER_CTLD)
        .filter(type -> type != MessageType.DBD_CLUSTER_TRES)
        .toList();
  }

  private final class Session implements DbdSession {
    private final int since = restarts;
    private List<AssociationRecord> visible = associations;

    @Override
    public Release release() {
      return Release.V22_05;
    }

    @Override
    public Bytes call(Bytes message) throws IOException {
      if (!isOpen()) {
        throw new IOException("gone");
      }
      Message read = read(message);
      Message answer = read.body() instanceof DbdMessages all ? several(all) : one(read);
      return PersistentMessage.encode(answer, release());
    }

    /** As slurmdbd: up to the first that fails. */
    private Message several(DbdMessages all) throws IOException {
      List<Bytes> answers = new ArrayList<>();
      for (Bytes message : all.messages()) {
        Message read = read(message);
        answers.add(PersistentMessage.encode(one(read), release()));
        if (refused.containsKey(read.type()) || isOfRefusedJob(read)) {
          break;
        }
      }
      return new Message(
          MessageType.DBD_GOT_MULT_MSG, DbdMessages.builder().messages(answers).build());
    }

    private boolean isOfRefusedJob(Message message) {
      return message.body() instanceof DbdJobStart start && refusedJobs.contains(start.jobId());
    }

    private Message one(Message message) throws IOException {
      told.add(message);
      if (delaysCommits && message.type() == MessageType.DBD_REGISTER_CTLD) {
        visible = List.copyOf(associations);
      }
      if (message.type() == breaksAfter) {
        breaksAfter = null;
        throw new IOException("broken");
      }
      if (refused.containsKey(message.type())) {
        return returnCode(refused.get(message.type()));
      }
      if (isOfRefusedJob(message)
          || (message.body() instanceof DbdStepStart step && NO_ROOM.equals(step.submitLine()))) {
        return returnCode(1);
      }
      return switch (message.type()) {
        case DBD_GET_TRES ->
            new Message(MessageType.DBD_GOT_TRES, DbdTresList.builder().tres(tres).build());
        case DBD_GET_QOS -> new Message(MessageType.DBD_GOT_QOS, listedQos());
        case DBD_GET_USERS ->
            new Message(
                MessageType.DBD_GOT_USERS, DbdUserList.builder().users(List.copyOf(users)).build());
        case DBD_GET_ASSOCS ->
            new Message(
                MessageType.DBD_GOT_ASSOCS,
                DbdAssociationList.builder()
                    .associations(asked((OptionalAssociationCondition) message.body()))
                    .build());
        case DBD_GET_WCKEYS ->
            new Message(
                MessageType.DBD_GOT_WCKEYS, DbdWckeyList.builder().wckeys(List.of()).build());
        case DBD_GET_RES ->
            new Message(
                MessageType.DBD_GOT_RES, DbdResourceList.builder().resources(List.of()).build());
        case DBD_GET_JOBS_COND -> new Message(MessageType.DBD_GOT_JOBS, jobs);
        case DBD_JOB_START -> recorded((DbdJobStart) message.body());
        default -> returnCode(0);
      };
    }

    private DbdQosList listedQos() {
      if (abortedQosQueries > 0) {
        abortedQosQueries--;
        return DbdQosList.builder().qos(List.of()).build();
      }
      DbdQosList listed = DbdQosList.builder().qos(qos).build();
      Runnable meanwhile = afterListingQos;
      afterListingQos = () -> {};
      meanwhile.run();
      return listed;
    }

    private List<AssociationRecord> asked(OptionalAssociationCondition which) {
      whileListing.run();
      if (abortedQueries > 0) {
        abortedQueries--;
        return List.of();
      }
      List<String> ids = which.condition().ids();
      List<String> accounts = which.condition().accounts();
      return visible.stream()
          .filter(one -> accounts == null || accounts.isEmpty() || accounts.contains(one.account()))
          .filter(one -> ids == null || ids.isEmpty() || ids.contains(Long.toString(one.id())))
          .toList();
    }

    private Message recorded(DbdJobStart start) {
      long index = start.databaseIndex() == 0 ? ++lastIndex : start.databaseIndex();
      return new Message(
          MessageType.DBD_ID_RC,
          DbdJobId.builder().jobId(start.jobId()).databaseIndex(index).build());
    }

    private Message returnCode(long code) {
      return new Message(
          MessageType.PERSIST_RC, PersistReturnCode.builder().returnCode(code).build());
    }

    @Override
    public boolean isOpen() {
      return !isAway && since == restarts;
    }

    @Override
    public void close() {}
  }
}
