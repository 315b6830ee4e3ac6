package baton.controller.snapshot;

import baton.controller.model.BlobId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One blob on disk, version 1, big-endian: 4 bytes magic "BBLB", u8 version, u32 length of the
 * content, then the content as a zlib stream. Its name is the SHA-256 of the content, which is
 * checked on every read.
 */
final class BlobFormat {

  private static final Logger LOG = LoggerFactory.getLogger(BlobFormat.class);
  static final int VERSION = 1;
  private static final int MAGIC = 0x42424c42;
  private static final int HEADER_BYTES = Integer.BYTES + 1 + Integer.BYTES;

  private BlobFormat() {}

  static byte[] encode(byte[] content) {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try {
      deflater.setInput(content);
      deflater.finish();
      ByteArrayOutputStream out = new ByteArrayOutputStream(HEADER_BYTES + content.length / 2 + 64);
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      header.putInt(MAGIC).put((byte) VERSION).putInt(content.length);
      out.write(header.array(), 0, HEADER_BYTES);
      byte[] buffer = new byte[8192];
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
      return out.toByteArray();
    } finally {
      deflater.end();
    }
  }

  /**
   * Returns the content of a blob.
   *
   * @param maxBytes the longest content that is believed
   * @throws SnapshotDamagedException when it is not what {@link #encode} made for {@code id}
   */
  static byte[] decode(BlobId id, byte[] encoded, int maxBytes) throws SnapshotDamagedException {
    if (encoded.length < HEADER_BYTES) {
      throw new SnapshotDamagedException("blob " + id + " is truncated");
    }
    if (!isHeader(encoded, 0, maxBytes)) {
      throw new SnapshotDamagedException("blob " + id + " has an unknown header");
    }
    Inflater inflater = new Inflater();
    try {
      byte[] content = inflate(inflater, encoded, 0);
      if (!Digests.sha256Hex(content).equals(id.value())) {
        throw new SnapshotDamagedException("blob " + id + " does not match its name");
      }
      return content;
    } catch (DataFormatException e) {
      throw new SnapshotDamagedException(
          "blob " + id + " cannot be decompressed: " + e.getMessage());
    } finally {
      inflater.end();
    }
  }

  private static boolean isHeader(byte[] bytes, int at, int maxBytes) {
    ByteBuffer header = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
    boolean known = header.getInt() == MAGIC && header.get() == VERSION;
    int length = header.getInt();
    return known && length >= 0 && length <= maxBytes;
  }

  private static byte[] inflate(Inflater inflater, byte[] bytes, int at)
      throws DataFormatException {
    byte[] content = new byte[ByteBuffer.wrap(bytes).getInt(at + HEADER_BYTES - Integer.BYTES)];
    inflater.setInput(bytes, at + HEADER_BYTES, bytes.length - at - HEADER_BYTES);
    int filled = 0;
    while (filled < content.length) {
      int count = inflater.inflate(content, filled, content.length - filled);
      if (count == 0) {
        throw new DataFormatException("it is truncated");
      }
      filled += count;
    }
    return content;
  }

  /** Takes the content of a blob. */
  @FunctionalInterface
  interface Taker {
    void take(byte[] content) throws IOException;
  }

  /** Hands out each blob that can be read, wherever it begins. */
  static void findAll(byte[] bytes, int maxBytes, Taker taker) throws IOException {
    Inflater inflater = new Inflater();
    try {
      int at = 0;
      while (at + HEADER_BYTES < bytes.length) {
        int length = 1;
        if (isHeader(bytes, at, maxBytes)) {
          try {
            byte[] content = inflate(inflater, bytes, at);
            inflater.inflate(new byte[1]); // reads its checksum
            if (inflater.finished()) {
              length = HEADER_BYTES + Math.toIntExact(inflater.getBytesRead());
              taker.take(content);
            }
          } catch (DataFormatException e) {
            LOG.debug("no blob at byte {}: {}", at, e.getMessage());
          }
          inflater.reset();
        }
        at += length;
      }
    } finally {
      inflater.end();
    }
  }
}
