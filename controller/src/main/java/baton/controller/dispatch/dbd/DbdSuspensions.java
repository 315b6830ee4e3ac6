package baton.controller.dispatch.dbd;

import baton.protocol.message.AccountedJob;
import baton.protocol.message.DbdJobSuspend;
import java.io.IOException;
import java.util.Optional;

/**
 * Ensures that a suspend or resume is reported once: slurmdbd subtracts successive times, so a
 * duplicate would record decades. On a new connection, it checks whether the first message had
 * already arrived.
 */
final class DbdSuspensions {
  private final DbdSession session;
  private boolean certain;

  DbdSuspensions(DbdSession session) {
    this.session = session;
  }

  /** From here on each message of this kind is one that was never sent. */
  void answered() {
    certain = true;
  }

  /** True if slurmdbd has the job in that state already. */
  boolean isKnown(String cluster, DbdJobSuspend message) throws IOException {
    if (certain) {
      return false;
    }
    Optional<AccountedJob> record =
        StoredRecords.find(session, cluster, message.jobId(), message.submitTime());
    certain = true;
    return record.isPresent() && record.get().state() == message.jobState();
  }
}
