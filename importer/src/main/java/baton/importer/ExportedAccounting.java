package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.accounting.PackedMessages;
import baton.importer.map.StateExport;
import baton.importer.map.accounting.UsageMap;
import baton.importer.state.DbdMessages;
import baton.importer.state.StateFormats;
import baton.protocol.buffer.WireException;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.state.AccountingStateHeader;
import baton.protocol.state.DecayState;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Exports the accounting state for slurmctld. */
final class ExportedAccounting {

  /** What names a record in the database while it has no number. */
  private record Run(JobId job, long submitted) {}

  private final ClusterState state;
  private final ExportedFile files;
  private final Set<Run> toldBySlurmctld = new HashSet<>();

  ExportedAccounting(ClusterState state, ExportedFile files) {
    this.state = state;
    this.files = files;
  }

  /**
   * Takes notice of a job as it goes back, before {@link #messages}. Before 24.11 slurmctld tells
   * of a job without a number past its queue, as the job is by then. A queued word that it waits
   * would come later, and take start and nodes from its record.
   */
  void note(SavedJob job) {
    // one that is still being cleaned up has the record of its last run
    boolean waits =
        (job.jobState() & (JobFlag.BASE_STATE | JobFlag.COMPLETING.bit()))
            == JobState.PENDING.value();
    if (waits
        && job.databaseIndex() == 0
        && job.resizeTime() == 0
        && job.details() != null
        && !Behaviour.CONTROLLERS_NUMBER_RECORDS.in(files.release())) {
      toldBySlurmctld.add(new Run(job.jobId(), job.details().submitTime()));
    }
  }

  private boolean isToldBySlurmctld(Bytes message) {
    try {
      return !toldBySlurmctld.isEmpty()
          && PersistentMessage.type(message, files.release()).orElse(null)
              == MessageType.DBD_JOB_START
          && PersistentMessage.decode(message, files.release()).body() instanceof DbdJobStart start
          && toldBySlurmctld.contains(new Run(start.jobId(), start.submitTime()));
    } catch (WireException unreadable) {
      return false; // slurmdbd may read it all the same
    }
  }

  /** Writes what slurmdbd is still to be told; returns the path. */
  String messages() throws IOException {
    List<Bytes> messages = new ArrayList<>();
    for (DbdMessage message : state.dbdMessages().values()) {
      try {
        Bytes packed = PackedMessages.in(files.release(), message);
        if (!isToldBySlurmctld(packed)) {
          messages.add(packed);
        }
      } catch (RuntimeException | StackOverflowError thrown) {
        String reason = "message " + message.id() + " cannot be encoded for " + files.release();
        files.aside().add(DbdMessages.FILE, reason, message, thrown);
      }
    }
    if (AccountingSettings.recordsJobs(state.config())) {
      state.jobs().values().forEach(job -> takeStartBack(job, messages));
    }
    int version = messages.isEmpty() ? 0 : files.release().protocolVersion();
    files.target().write(new DbdMessages(version, messages));
    return DbdMessages.FILE;
  }

  /**
   * A started job that goes back as waiting would be charged for its wait. This clears its start;
   * sacct shows it as RUNNING all the same, since slurmdbd never lowers a state.
   */
  private void takeStartBack(Job job, List<Bytes> messages) {
    Job settled = StateExport.settled(state, job);
    if (settled.state() == job.state()) {
      return;
    }
    try {
      Message waits = new Message(MessageType.DBD_JOB_START, JobRecords.start(state, settled));
      Bytes packed = PersistentMessage.encode(waits, files.release());
      if (!isToldBySlurmctld(packed)) {
        messages.add(packed);
      }
    } catch (RuntimeException | StackOverflowError thrown) {
      String reason = "cannot report to slurmdbd that job " + job.id() + " is pending again";
      files.aside().add(DbdMessages.FILE, reason, job, thrown);
    }
  }

  /** Writes which resources are counted; returns the path. */
  String tres(SavedTres counted) throws IOException {
    files.write(StateFormats.TRES, header(), List.of(counted), all -> "the TRES list");
    return StateFormats.TRES.fileName();
  }

  private AccountingStateHeader header() {
    return AccountingStateHeader.builder()
        .protocolVersion(files.release().protocolVersion())
        .savedAt(state.facts().now().getEpochSecond())
        .build();
  }

  /** Writes what associations and QOS have used, and up to when that was counted; returns paths. */
  List<String> usage() throws IOException {
    AccountingStateHeader header = header();
    files.write(
        StateFormats.ASSOCIATION_USAGE,
        header,
        UsageMap.savedAssociations(state.usages()),
        usage -> "usage of association " + usage.id());
    files.write(
        StateFormats.QOS_USAGE,
        header,
        UsageMap.savedQos(state.usages()),
        usage -> "usage of QOS " + usage.id());
    Instant counted = state.facts().prioritiesAt();
    DecayState decay =
        DecayState.builder()
            .lastRan(counted == null ? 0 : counted.getEpochSecond())
            .lastReset(state.facts().usageResetAt().getEpochSecond())
            .build();
    files.target().write(StateFormats.DECAY, decay, out -> {});
    return List.of(
        StateFormats.ASSOCIATION_USAGE.fileName(),
        StateFormats.QOS_USAGE.fileName(),
        StateFormats.DECAY.fileName());
  }
}
