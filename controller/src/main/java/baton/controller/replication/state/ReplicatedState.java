package baton.controller.replication.state;

import baton.controller.fault.Failure;
import baton.controller.model.BlobId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * What is replicated: an immutable state, how a command changes it, and how it looks in a snapshot.
 *
 * <p>All methods are pure and deterministic: every replica calls them with equal arguments and must
 * get equal results, down to the bytes of {@link #write}. {@link #apply} is called from one thread
 * at a time, the others from any.
 *
 * @param <S> the state, immutable
 * @param <R> what the submitter of a command is answered
 * @param <D> what changed, for those who follow the state
 */
public interface ReplicatedState<S, R, D> {

  /** Returns the state before the first command. */
  S initial();

  /**
   * Applies a committed command. What a client did wrong is a reply. A bug costs the command: it is
   * refused, and {@link Applied#refusal} says why. Whatever is thrown stops this replica, so it
   * must be what other replicas may not run into: a command of a later version, or no memory.
   *
   * @param command what was submitted, not to be changed
   */
  Applied<S, R, D> apply(S state, byte[] command);

  /**
   * Writes {@code state}, without closing {@code out}. Equal states give equal bytes.
   *
   * @return parts of it that a bug has made odd, and that are read back as they are
   */
  List<Failure> write(S state, OutputStream out) throws IOException;

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException when the bytes are not a state
   */
  S read(InputStream in) throws IOException;

  /** Returns every blob that {@code state} names; repeats do no harm. */
  Iterable<BlobId> blobs(S state);

  /**
   * Tells whether all who may read a snapshot of {@code state} know packs of blobs. While one of
   * them is of an earlier version, each blob has a file of its own beside them.
   */
  default boolean knowsPacks(S state) {
    return true;
  }
}
