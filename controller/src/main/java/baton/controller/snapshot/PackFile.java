package baton.controller.snapshot;

import baton.controller.model.BlobId;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Many blobs in one file, which is written once and never changed.
 *
 * <p>Layout, big-endian, version 1: 8 bytes "BATONPCK", u32 version, and for each blob the 32 bytes
 * of its name, u32 length, and that many bytes as {@link BlobFormat} has them. The name of the file
 * is {@code pack-NUMBER-MD5}, with the digest of all of it: a start checks the whole file by that,
 * and Ratis wants that digest when it sends the file.
 */
final class PackFile {
  static final byte[] MAGIC = "BATONPCK".getBytes(StandardCharsets.US_ASCII);
  static final int VERSION = 1;
  static final int HEADER_BYTES = 8 + Integer.BYTES;
  static final int BLOB_HEADER_BYTES = Digests.SHA256_BYTES + Integer.BYTES;

  private static final Pattern NAME = Pattern.compile("pack-([0-9]{1,18})-([0-9a-f]{32})");

  private final long number;

  /** Where it is; it is renamed when it is whole and forced to disk. */
  private volatile Path path;

  /** Bytes of blobs that are needed. Guarded by the store's lock. */
  private long needed;

  /** All of its bytes, once it is whole. Guarded by the store's lock. */
  private long length;

  /** Another one could not be made of it. Guarded by the store's lock. */
  private boolean damaged;

  PackFile(long number, Path path) {
    this.number = number;
    this.path = path;
  }

  /** Takes the blobs of a pack. */
  @FunctionalInterface
  interface Visitor {
    /**
     * Takes one.
     *
     * @param offset where {@code encoded} begins in the file
     * @param encoded as {@link BlobFormat} has it
     */
    void visit(BlobId id, long offset, byte[] encoded) throws IOException;
  }

  static boolean isName(Path file) {
    return NAME.matcher(file.getFileName().toString()).matches();
  }

  static long numberOf(Path file) {
    return Long.parseLong(match(file).group(1));
  }

  static String md5Of(Path file) {
    return match(file).group(2);
  }

  private static Matcher match(Path file) {
    Matcher matcher = NAME.matcher(file.getFileName().toString());
    if (!matcher.matches()) {
      throw new IllegalArgumentException("not the name of a pack: " + file);
    }
    return matcher;
  }

  long number() {
    return number;
  }

  Path path() {
    return path;
  }

  void movedTo(Path now) {
    path = now;
  }

  long length() {
    return length;
  }

  long needed() {
    return needed;
  }

  /** So many bytes more are needed, or less. */
  void need(int bytes) {
    needed += bytes;
  }

  /** It is whole, and has so many bytes. */
  void ended(long bytes) {
    length = bytes;
  }

  boolean isDamaged() {
    return damaged;
  }

  void setDamaged() {
    damaged = true;
  }

  /** Reads a part of it. */
  byte[] read(long offset, int bytes) throws IOException {
    ByteBuffer part = ByteBuffer.allocate(bytes);
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      while (part.hasRemaining()) {
        if (channel.read(part, offset + part.position()) < 0) {
          throw new SnapshotDamagedException(path + " is truncated");
        }
      }
    }
    return part.array();
  }

  /**
   * Hands out all blobs of a pack, and then tells whether they were what was written. Nothing that
   * the visitor was given may be used before this returns.
   *
   * @param longest the longest blob that is believed
   * @throws SnapshotDamagedException when they were not
   * @throws IOException when a later version has written them
   */
  static void readAll(Path file, int longest, Visitor visitor) throws IOException {
    MessageDigest digest = Digests.md5();
    try (InputStream raw = Files.newInputStream(file);
        DataInputStream in =
            new DataInputStream(
                new BufferedInputStream(new DigestInputStream(raw, digest), 1 << 18))) {
      if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
        throw new SnapshotDamagedException(file + " has no valid pack header");
      }
      int version = in.readInt();
      if (version != VERSION) {
        in.transferTo(OutputStream.nullOutputStream());
        checkDigest(file, digest);
        throw new IOException(
            file + " has version " + version + "; this Baton supports version " + VERSION);
      }
      long offset = HEADER_BYTES;
      byte[] name = in.readNBytes(Digests.SHA256_BYTES);
      while (name.length > 0) {
        int length = in.readInt();
        if (name.length < Digests.SHA256_BYTES || length < 0 || length > longest) {
          throw new SnapshotDamagedException(file + " has no blob at byte " + offset);
        }
        byte[] encoded = new byte[length];
        in.readFully(encoded);
        visitor.visit(
            BlobId.of(HexFormat.of().formatHex(name)), offset + BLOB_HEADER_BYTES, encoded);
        offset += BLOB_HEADER_BYTES + length;
        name = in.readNBytes(Digests.SHA256_BYTES);
      }
    } catch (EOFException e) {
      throw new SnapshotDamagedException(file + " is truncated");
    }
    checkDigest(file, digest);
  }

  private static void checkDigest(Path file, MessageDigest read) throws SnapshotDamagedException {
    if (!HexFormat.of().formatHex(read.digest()).equals(md5Of(file))) {
      throw new SnapshotDamagedException(file + " does not match the digest in its name");
    }
  }
}
