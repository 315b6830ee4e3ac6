package baton.controller.journal;

import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.TreeMap;

/**
 * The numbers of a record that its layout has no room for, such as a 65,536th restart in a u16. A
 * bug has made them, and the state lives on with them; so must its snapshots. They stand before the
 * record: u32 count, and for each u32 offset in the record and i64 value. The record itself has
 * their lowest bits.
 */
final class OverflowedFields {
  private static final int MOST = 1 << 20;
  private static final int ITEM_BYTES = Integer.BYTES + Long.BYTES;

  private final Map<Integer, Long> byOffset;

  private OverflowedFields(Map<Integer, Long> byOffset) {
    this.byOffset = byOffset;
  }

  /** Writes a record, and notes what does not fit. */
  static final class Writer extends WireWriter {
    private static final long MOST_OF_INT_FIELDS = 0xffff;

    private final Map<Integer, Long> byOffset = new TreeMap<>();

    Writer(ByteBuf out) {
      super(out);
    }

    @Override
    protected void misfit(String field, long value, long max) {
      if (max <= MOST_OF_INT_FIELDS && value != (int) value) {
        super.misfit(field, value, max); // it would be read as another one
      }
      byOffset.put(offset(), value);
    }

    OverflowedFields misfits() {
      return new OverflowedFields(byOffset);
    }
  }

  /** Reads a record with these numbers. */
  private static final class Reader extends WireReader {
    private final Map<Integer, Long> byOffset;

    Reader(ByteBuf in, Map<Integer, Long> byOffset) {
      super(in);
      this.byOffset = byOffset;
    }

    @Override
    public int u8(String field) {
      int at = offset();
      return (int) whole(at, super.u8(field));
    }

    @Override
    public int u16(String field) {
      int at = offset();
      return (int) whole(at, super.u16(field));
    }

    @Override
    public long u32(String field) {
      int at = offset();
      return whole(at, super.u32(field));
    }

    private long whole(int offset, long lowest) {
      return byOffset.getOrDefault(offset, lowest);
    }
  }

  void write(WireWriter out) {
    out.count32("misfits", byOffset.size(), MOST);
    byOffset.forEach((offset, value) -> {
      out.u32("offset", offset);
      out.i64("value", value);
    });
  }

  /** Returns what reads the record that follows. */
  static WireReader read(ByteBuf bytes, WireReader in) {
    Map<Integer, Long> byOffset = new TreeMap<>();
    int count = in.count32("misfits", MOST, ITEM_BYTES);
    for (int i = 0; i < count; i++) {
      int offset = (int) in.u32("offset");
      byOffset.put(offset, in.i64("value"));
    }
    return new Reader(bytes, byOffset);
  }
}
