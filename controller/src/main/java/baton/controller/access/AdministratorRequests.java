package baton.controller.access;

import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.ImportState;
import baton.controller.dispatch.node.OrdersInTransit;
import baton.controller.journal.CommandCodec;
import baton.controller.journal.ReplicatorLog;
import baton.controller.journal.StateCodec;
import baton.controller.model.BlobId;
import baton.controller.model.Ownership;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/**
 * Serves takeover and handback requests on any member. One state at a time is buffered for reading
 * in an unlinked file. Thread-safe; does file I/O.
 */
public final class AdministratorRequests implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int PIECE_BYTES = 8 << 20;

  private final ReplicatorLog log;
  private final Function<Duration, CompletionStage<Boolean>> current;
  private final BooleanSupplier hasRoom;
  private final Path directory;
  private long reading;
  private FileChannel read;

  /**
   * @param current waits until the state here is current, so long at most
   * @param hasRoom whether the disk here has enough of it to serve clients
   * @param directory where a state that is read is put
   */
  public AdministratorRequests(
      ReplicatorLog log,
      Function<Duration, CompletionStage<Boolean>> current,
      BooleanSupplier hasRoom,
      Path directory) {
    this.log = log;
    this.current = current;
    this.hasRoom = hasRoom;
    this.directory = directory;
  }

  public CompletionStage<byte[]> answer(byte[] question) {
    try {
      ByteBuffer in = ByteBuffer.wrap(question);
      byte kind = in.get();
      byte[] rest = new byte[in.remaining()];
      in.duplicate().get(rest);
      return switch (kind) {
        case AdministratorWire.CARRY_OUT -> carryOut(CommandCodec.decode(rest));
        case AdministratorWire.READ_STATE -> completed(state(in.getLong(), in.getLong()));
        case AdministratorWire.READ_BLOB -> completed(blob(AdministratorWire.text(in)));
        default -> completed(AdministratorWire.refused("unknown request kind " + kind));
      };
    } catch (IOException e) {
      return completed(AdministratorWire.refused(e.getMessage()));
    } catch (RuntimeException e) {
      if (AdministratorWire.isWrong(e)) {
        return completed(AdministratorWire.refused("the request is invalid: " + e.getMessage()));
      }
      throw e;
    }
  }

  private static CompletionStage<byte[]> completed(byte[] answer) {
    return CompletableFuture.completedStage(answer);
  }

  private CompletionStage<byte[]> carryOut(Command command) throws IOException {
    // only while slurmctld is not stopped yet: later a controller is better than none
    if (command instanceof ImportState part && part.ahead() && !hasRoom.getAsBoolean()) {
      throw new IOException(
          "the disk of " + directory + " is too full for this controller to serve clients");
    }
    if (command instanceof ChangeOwnership change
        && change.ownership() == Ownership.HANDED_BACK
        && log.state().facts().ownership() == Ownership.CLOSING) {
      OrdersInTransit.await(log::state, System::nanoTime);
    }
    return log.propose(ClusterAccess.at(log.now(), command), PATIENCE)
        .thenApply(AdministratorRequests::outcome);
  }

  private static byte[] outcome(CommitOutcome<Reply> submission) {
    if (!(submission instanceof CommitOutcome.Committed<Reply> committed)) {
      return AdministratorWire.refused(AdministratorWire.NOT_COMMITTED + submission);
    }
    return committed.reply() instanceof Reply.Rejected rejected
        ? AdministratorWire.refused(
            rejected.text() == null ? rejected.error().toString() : rejected.text())
        : AdministratorWire.done();
  }

  private byte[] blob(String name) throws IOException {
    BlobId id = BlobId.of(name);
    Optional<byte[]> content = log.blob(id);
    if (content.isEmpty()) {
      requireCurrent(); // the state that names it may be from a controller that is further on
      content = log.blob(id);
    }
    return content
        .map(AdministratorWire::done)
        .orElseGet(() -> AdministratorWire.refused(AdministratorWire.NO_BLOB));
  }

  private void requireCurrent() throws IOException {
    if (!current.apply(PATIENCE).toCompletableFuture().join()) {
      throw new IOException(AdministratorWire.NOT_CURRENT);
    }
  }

  private synchronized byte[] state(long number, long offset) throws IOException {
    if (number == 0) {
      begin();
    } else if (number != reading || read == null) {
      throw new IOException("another command has started to read the state");
    }
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
    int count = read.read(piece, offset);
    while (count > 0 && piece.hasRemaining()) {
      count = read.read(piece, offset + piece.position());
    }
    long total = read.size();
    if (offset + piece.position() >= total) {
      close(); // a large state would keep its room on the disk until the next one is read
    }
    return AdministratorWire.done(reading, total, piece.flip());
  }

  private void begin() throws IOException {
    requireCurrent();
    close();
    Path file = Files.createTempFile(directory, "read-", ".state");
    read =
        FileChannel.open(
            file,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    reading++;
    // jobs are much alike: a tenth of the bytes is left
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try {
      DeflaterOutputStream deflated =
          new DeflaterOutputStream(Channels.newOutputStream(read), deflater, 1 << 16);
      OutputStream out = new BufferedOutputStream(deflated, 1 << 16);
      StateCodec.write(log.state(), out);
      out.flush();
      deflated.finish();
    } finally {
      deflater.end();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (read != null) {
      read.close();
      read = null;
    }
  }
}
