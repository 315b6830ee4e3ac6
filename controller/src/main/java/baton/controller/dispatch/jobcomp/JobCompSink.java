package baton.controller.dispatch.jobcomp;

import baton.controller.rules.jobcomp.CompletedJob;
import java.io.IOException;
import java.util.List;

/**
 * Where job completion records go. One thread calls a sink, and it may block. A sink serves one
 * slurm.conf of one leader: it is closed when either changes, and after it has failed.
 */
public interface JobCompSink extends AutoCloseable {
  /**
   * Prepares the place, before the first delivery.
   *
   * @throws IOException if it cannot be used now; the message is logged, and has no secret
   */
  default void open() throws IOException {}

  /** The most records of one delivery. That many may be repeated after a failover. */
  int batchSize();

  /** True if it can pass on the documents that slurmctld had not sent. Others never see one. */
  default boolean takesDocuments() {
    return false;
  }

  /**
   * Delivers records in their order, and returns when they are safe. Any of them may have been
   * delivered before, by a call that failed or by another leader.
   *
   * @param lead to require just before an act that must not be repeated
   * @return how many of them were refused for good; the sink logs why
   * @throws IOException to be given all of them again later; the message is logged
   */
  int deliver(List<CompletedJob> records, Lead lead) throws IOException, InterruptedException;

  @Override
  default void close() {}
}
