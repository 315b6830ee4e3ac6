package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.DbdAnswered;
import baton.controller.command.JobRecordIndex;
import baton.controller.command.RelayStepRecord;
import baton.controller.model.ClusterFacts;
import baton.controller.model.DbdMessage;
import baton.controller.model.Job;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.PackedMessages;
import baton.protocol.buffer.WireException;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Release;
import baton.protocol.type.WireTimes;

/**
 * What slurmdbd is still to be told, in order. Where it is away for long and there is no room, what
 * is told of steps goes first, and then whatever is new, as with slurmctld.
 */
public final class DbdQueue {
  private DbdQueue() {}

  /** Puts a message behind all others. */
  static void tell(Change change, MessageType type, Object body) {
    if (isFull(change)) {
      dropSteps(change);
      if (isFull(change)) {
        dropped(change, 1);
        return;
      }
    }
    Release release = EmulatedRelease.of(change.config());
    try {
      change.tellDbd(
          release.protocolVersion(), PersistentMessage.encode(new Message(type, body), release));
    } catch (WireException unsayable) {
      // a record is lost, but not the end of the job that it was to tell of
      dropped(change, 1);
    }
  }

  /** Passes on what a job's step manager has recorded. */
  public static Reply relay(Change change, RelayStepRecord command) {
    Release release = Release.of(command.protocolVersion()).orElse(null);
    if (release == null || command.message() == null) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    Message message;
    try {
      message = PersistentMessage.decode(command.message(), release);
    } catch (WireException noMessage) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    if (!isOfStep(message.type())) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    if (AccountingSettings.recordsSteps(change.config())) {
      tell(change, message.type(), message.body());
    }
    return Reply.ACCEPTED;
  }

  private static boolean isFull(Change change) {
    return change.dbdMessages().size() >= AccountingSettings.mostMessages(change.state())
        && !AccountingSettings.endsWhenFull(change.config());
  }

  /** While slurmdbd is away this is asked for again and again: each message is looked at once. */
  private static void dropSteps(Change change) {
    int before = change.dbdMessages().size();
    DbdMessageId last = change.facts().lastDbdMessage();
    DbdMessageId first = change.facts().dbdStepsDroppedTo().next();
    for (DbdMessage message : change.dbdMessages().from(first).values()) {
      if (isOfStep(message)) {
        change.removeDbdMessage(message.id());
      }
    }
    change.put(change.facts().toBuilder().dbdStepsDroppedTo(last));
    dropped(change, before - change.dbdMessages().size());
  }

  private static boolean isOfStep(DbdMessage message) {
    return PackedMessages.type(message).filter(DbdQueue::isOfStep).isPresent();
  }

  private static boolean isOfStep(MessageType type) {
    return type == MessageType.DBD_STEP_START || type == MessageType.DBD_STEP_COMPLETE;
  }

  private static void dropped(Change change, int count) {
    ClusterFacts facts = change.facts();
    change.put(facts.toBuilder().dbdMessagesDropped(facts.dbdMessagesDropped() + count));
  }

  /** slurmdbd has answered: what was said up to there is done. */
  public static Reply answered(Change change, DbdAnswered command) {
    for (DbdMessageId id : change.dbdMessages().keys()) {
      if (id.compareTo(command.last()) > 0) {
        break;
      }
      change.removeDbdMessage(id);
    }
    change.each(
        "storing the database index of job",
        command.records(),
        JobRecordIndex::jobId,
        record -> {
          Job job = change.job(record.jobId());
          if (job != null && job.databaseIndex() == 0 && isOf(change, record, job)) {
            change.putRecordIndex(job, record.index());
          }
        });
    ClusterFacts facts = change.facts();
    change.put(
        facts.toBuilder().dbdMessagesRefused(facts.dbdMessagesRefused() + command.refused()));
    return Reply.ACCEPTED;
  }

  /** While the message waited, the job may have been requeued or resized: that is a new record. */
  private static boolean isOf(Change change, JobRecordIndex record, Job job) {
    if (!change.follows(AccountingRule.RECORDS_ARE_OF_ONE_RUN) || record.submitted() == 0) {
      return true;
    }
    return record.submitted() == WireTimes.seconds(job.submitTime())
        && (job.resizeTime() == null || record.eligible() == WireTimes.seconds(job.resizeTime()));
  }
}
