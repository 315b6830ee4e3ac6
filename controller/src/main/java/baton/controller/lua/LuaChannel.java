package baton.controller.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import baton.protocol.buffer.WireText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages between the controller and a Lua process; interpreter.lua is the other end.
 *
 * <p>A message is a line with the number of values, and the values. A value is a line with a tag
 * and an argument: {@code n} nil, {@code t} and {@code f} booleans, {@code d} a float, {@code i} an
 * integer, {@code s} that many bytes, {@code m} that many keys and values, {@code r} a record's
 * kind and key.
 */
final class LuaChannel {
  /** Above the largest batch script, which a script may assign. */
  private static final int MOST_MESSAGE_BYTES = 32 << 20;

  private static final int MOST_LINE_BYTES = 64;
  private static final int MOST_DEPTH = 20;

  /** Counted for each value, so that many small ones are bounded too. */
  private static final int VALUE_BYTES = 64;

  private final InputStream in;
  private final OutputStream out;
  private long bytesLeft;

  LuaChannel(InputStream in, OutputStream out) {
    this.in = in;
    this.out = out;
  }

  void send(Object... values) throws IOException {
    writeLine(Integer.toString(values.length));
    for (Object value : values) {
      write(value);
    }
    out.flush();
  }

  List<Object> receive() throws IOException {
    bytesLeft = MOST_MESSAGE_BYTES;
    try {
      List<Object> values = new ArrayList<>();
      for (int left = Integer.parseInt(readLine()); left > 0; left--) {
        values.add(read(0));
      }
      return values;
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      throw new IOException("malformed message", malformed);
    }
  }

  private void write(Object value) throws IOException {
    switch (value) {
      case Boolean truth -> writeLine(truth ? "t" : "f");
      case Double number -> writeLine("d" + number.toString().replace("Infinity", "1e999"));
      case Number integer -> writeLine("i" + integer);
      case String text -> {
        byte[] bytes = WireText.encode(text);
        writeLine("s" + bytes.length);
        out.write(bytes);
      }
      case LuaRecord record -> {
        writeLine("r");
        write(record.kind());
        write(record.key());
      }
      case List<?> list -> {
        writeLine("m" + list.size());
        for (int i = 0; i < list.size(); i++) {
          write(i + 1);
          write(list.get(i));
        }
      }
      case null -> writeLine("n");
      default -> {
        Map<?, ?> table = (Map<?, ?>) value;
        writeLine("m" + table.size());
        for (Map.Entry<?, ?> entry : table.entrySet()) {
          write(entry.getKey());
          write(entry.getValue());
        }
      }
    }
  }

  private void writeLine(String line) throws IOException {
    out.write(line.getBytes(ISO_8859_1));
    out.write('\n');
  }

  private Object read(int depth) throws IOException {
    spend(VALUE_BYTES);
    String line = readLine();
    String argument = line.substring(1);
    return switch (line.charAt(0)) {
      case 'n' -> null;
      case 't' -> true;
      case 'f' -> false;
      case 'd' -> Double.valueOf(argument.replace("inf", "Infinity").replace("nan", "NaN"));
      case 'i' -> Long.valueOf(argument);
      case 's' -> readText(Integer.parseUnsignedInt(argument));
      case 'm' -> readTable(Integer.parseInt(argument), depth + 1);
      default -> throw new IllegalArgumentException(line);
    };
  }

  private String readText(int length) throws IOException {
    spend(length);
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException();
    }
    return WireText.decode(bytes, 0, length);
  }

  private Map<Object, Object> readTable(int size, int depth) throws IOException {
    if (depth > MOST_DEPTH) {
      throw new IOException("table nested too deeply");
    }
    Map<Object, Object> table = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      table.put(read(depth), read(depth));
    }
    return table;
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      if (line.append((char) next).length() > MOST_LINE_BYTES) {
        throw new IllegalArgumentException(line.toString());
      }
    }
    return line.toString();
  }

  private void spend(int bytes) throws IOException {
    bytesLeft -= bytes;
    if (bytesLeft < 0) {
      throw new IOException("message larger than " + (MOST_MESSAGE_BYTES >> 20) + " MiB");
    }
  }
}
