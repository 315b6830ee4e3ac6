package baton.controller.dispatch.dbd;

import java.io.IOException;

/** Opens connections to the slurmdbd that slurm.conf names. */
@FunctionalInterface
public interface Slurmdbd {
  /**
   * Connects to the first that answers: AccountingStorageHost or AccountingStorageBackupHost.
   *
   * @throws IOException if none does, with what was tried
   */
  DbdSession connect() throws IOException;
}
