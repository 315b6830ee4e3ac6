package baton.controller.replication.storage;

import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Ratis' two files without a checksum. A damaged {@code raft-meta.conf} it takes for a missing one,
 * and goes on with the configuration that it is started with: a founder would lead alone.
 *
 * @param term the latest term that the member has seen; 0 when there is no {@code raft-meta}
 * @param vote for whom it voted in that term; empty for nobody
 * @param configuration the index of the entry in {@code raft-meta.conf}; -1 when there is none
 * @param bytes that file
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredMetadata(long term, String vote, long configuration, byte[] bytes) {
  static final String TERM_FILE = "raft-meta";
  static final String CONFIGURATION_FILE = "raft-meta.conf";
  static final int LONGEST_NAME = 64;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{0," + LONGEST_NAME + "}");

  /** What {@code raft-meta} tells. */
  record Vote(long term, String candidate) {
    static final Vote NONE = new Vote(0, "");
  }

  /**
   * Reads them.
   *
   * @throws DamagedDataException when one cannot be read
   */
  public static StoredMetadata read(Path current) throws IOException {
    Path termFile = current.resolve(TERM_FILE);
    Path configurationFile = current.resolve(CONFIGURATION_FILE);
    Vote vote = Files.exists(termFile) ? vote(termFile) : Vote.NONE;
    if (!Files.exists(configurationFile)) {
      return new StoredMetadata(vote.term(), vote.candidate(), -1, new byte[0]);
    }
    byte[] bytes = Files.readAllBytes(configurationFile);
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(bytes);
      if (!entry.hasConfigurationEntry() || entry.getConfigurationEntry().getPeersCount() == 0) {
        throw new DamagedDataException(configurationFile, "it names no members");
      }
      return new StoredMetadata(vote.term(), vote.candidate(), entry.getIndex(), bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedDataException(configurationFile, "it cannot be read: " + e.getMessage());
    }
  }

  /** Puts {@code raft-meta} back. */
  static void restore(Path current, Vote vote) throws IOException {
    replace(
        current.resolve(TERM_FILE),
        ("term=" + vote.term() + "\nvotedFor=" + vote.candidate() + "\n")
            .getBytes(StandardCharsets.US_ASCII));
  }

  /** Puts {@code raft-meta.conf} back. */
  static void restore(Path current, byte[] configuration) throws IOException {
    replace(current.resolve(CONFIGURATION_FILE), configuration);
  }

  /** Ratis may write the same file just now, under a temporary name of its own. */
  private static void replace(Path file, byte[] content) throws IOException {
    Path restored = file.resolveSibling(file.getFileName() + ".restored");
    DurableFile.write(restored, content);
    Files.move(restored, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    DurableFile.forceDirectory(file.getParent());
  }

  int checksum() {
    return LogMark.checksum(bytes, bytes.length);
  }

  /**
   * Reads {@code raft-meta}.
   *
   * @throws DamagedDataException when that cannot be read
   */
  static Vote vote(Path file) throws IOException {
    Properties all = new Properties();
    try {
      all.load(new StringReader(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
      long term = Long.parseLong(all.getProperty("term", ""));
      String votedFor = all.getProperty("votedFor");
      if (term >= 0 && votedFor != null && NAME.matcher(votedFor).matches()) {
        return new Vote(term, votedFor);
      }
    } catch (IllegalArgumentException e) {
      throw new DamagedDataException(file, "it cannot be read: " + e.getMessage());
    }
    throw new DamagedDataException(file, "it contains no term and vote");
  }
}
