package baton.controller.replication.storage;

import baton.controller.fault.FaultHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Validates {@code raft-meta.conf}, which has no checksum. It is compared with its checksummed log
 * entry while that exists, and with the log mark afterwards.
 *
 * <p>With each piece of a snapshot Ratis writes the leader's latest configuration to the file. Such
 * an entry has no term. It may come long before the log gets there, and need not ever be committed.
 */
final class StoredMembers {
  private final Path current;
  private final Path file;
  private final List<SegmentFile> run;
  private final LogMark mark;

  /**
   * @param current the directory of the log
   * @param run its segments, without gaps
   */
  StoredMembers(Path current, List<SegmentFile> run, LogMark mark) {
    this.current = current;
    this.file = current.resolve(StoredMetadata.CONFIGURATION_FILE);
    this.run = run;
    this.mark = mark;
  }

  /** A full disk leaves the file empty; the log may still have that entry. */
  void restore(FaultHandler faults) throws IOException {
    byte[] latest = inLog(mark.configuration());
    if (latest.length > 0 && !isSound(latest)) {
      StoredMetadata.restore(current, latest);
      faults.report(
          "the group's members had not been written: " + file,
          new IOException("restored from entry " + mark.configuration() + " of the log"));
    }
  }

  private boolean isSound(byte[] latest) throws IOException {
    try {
      StoredMetadata stored = StoredMetadata.read(current);
      return stored.configuration() != mark.configuration()
          || stored.checksum() == mark.checksum()
          || isSame(stored.bytes(), latest);
    } catch (DamagedDataException e) {
      return false;
    }
  }

  /**
   * Looks at the file.
   *
   * @throws DamagedDataException when it is not what was written
   */
  void check(StoredMetadata metadata) throws DamagedDataException {
    long index = metadata.configuration();
    if (index < 0) {
      if (mark.configuration() >= 0 || (!run.isEmpty() && run.get(0).first() > 0)) {
        throw new DamagedDataException(file, "it is gone");
      }
      return;
    }
    if (isSame(metadata.bytes(), inLog(index))) {
      // Ratis writes the file anew for each configuration that it applies, and at a start it
      // applies those of its log again: it may be older than the mark's. A later one is in the log
      // too, where Ratis takes the latest from.
      return;
    }
    if (index < mark.configuration()) {
      throw new DamagedDataException(
          file, "it is entry " + index + ", but was entry " + mark.configuration());
    }
    if (index == mark.configuration() && metadata.checksum() != mark.checksum()) {
      throw new DamagedDataException(file, "its content has changed since it was written");
    }
    if (!run.isEmpty() && run.get(0).first() <= index && !isAhead(metadata)) {
      throw new DamagedDataException(file, "it differs from entry " + index + " of the log");
    }
  }

  /** Whether it came with a snapshot, and the log does not go as far. */
  private boolean isAhead(StoredMetadata metadata) {
    return metadata.configuration() > run.getLast().last()
        && parse(metadata.bytes()).getTerm() == 0;
  }

  /** Whether both are the same configuration, with or without its term. */
  private static boolean isSame(byte[] stored, byte[] logged) {
    if (logged.length == 0) {
      return false;
    }
    LogEntryProto one = parse(stored);
    LogEntryProto other = parse(logged);
    RaftConfigurationProto members = one.getConfigurationEntry();
    RaftConfigurationProto others = other.getConfigurationEntry();
    return one.getIndex() == other.getIndex()
        && (one.getTerm() == 0 || one.getTerm() == other.getTerm())
        && Set.copyOf(members.getPeersList()).equals(Set.copyOf(others.getPeersList()))
        && Set.copyOf(members.getOldPeersList()).equals(Set.copyOf(others.getOldPeersList()));
  }

  private static LogEntryProto parse(byte[] entry) {
    try {
      return LogEntryProto.parseFrom(entry);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("it has been read before", e);
    }
  }

  /** Returns a configuration of the log; no bytes when that entry is none, or not there. */
  private byte[] inLog(long index) {
    for (SegmentFile segment : run) {
      byte[] entry = segment.configurations().get(index);
      if (entry != null) {
        return entry;
      }
    }
    return new byte[0];
  }
}
