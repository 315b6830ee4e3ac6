package baton.controller.process;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What a binary needs of its host.
 *
 * @param machine the number of its processor family
 * @param loader null for a static binary
 */
record ElfFile(boolean has64Bits, int machine, String loader) {
  private static final int MAGIC = 0x7f454c46;
  private static final int LOADER_SEGMENT = 3;

  /** Empty for another kind of file, or if these first bytes do not tell. */
  static Optional<ElfFile> of(byte[] head) {
    ByteBuffer bytes = ByteBuffer.wrap(head);
    try {
      if (bytes.getInt(0) != MAGIC) {
        return Optional.empty();
      }
      boolean wide = bytes.get(4) == 2;
      bytes.order(bytes.get(5) == 1 ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
      return Optional.of(new ElfFile(wide, bytes.getChar(18), loader(bytes, wide)));
    } catch (IndexOutOfBoundsException | ArithmeticException beyondHead) {
      return Optional.empty();
    }
  }

  private static String loader(ByteBuffer bytes, boolean wide) {
    int table = word(bytes, wide ? 32 : 28, wide);
    int entryBytes = bytes.getChar(wide ? 54 : 42);
    int entries = bytes.getChar(wide ? 56 : 44);
    for (int i = 0; i < entries; i++) {
      int entry = table + i * entryBytes;
      if (bytes.getInt(entry) == LOADER_SEGMENT) {
        int offset = word(bytes, entry + (wide ? 8 : 4), wide);
        int size = word(bytes, entry + (wide ? 32 : 16), wide);
        String name = StandardCharsets.UTF_8.decode(bytes.slice(offset, size)).toString();
        return name.split("\0", -1)[0];
      }
    }
    return null;
  }

  private static int word(ByteBuffer bytes, int at, boolean wide) {
    return wide ? Math.toIntExact(bytes.getLong(at)) : bytes.getInt(at);
  }
}
