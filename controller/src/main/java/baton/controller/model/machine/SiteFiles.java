package baton.controller.model.machine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The files that agents write beside slurm.conf. Every response to an agent has them, so they are
 * compressed.
 */
public final class SiteFiles {
  public static final String HELPERS = "helpers.conf";
  public static final List<String> NAMES = List.of(HELPERS, "topology.conf", "topology.yaml");

  /** For all files together. They must fit into one request to the control endpoint. */
  public static final int MAX_PACKED = 15 << 10;

  public static final String TOO_LARGE =
      "the files exceed 15 KiB when compressed. Use ranges such as n[1-100], or install them on every machine yourself";

  private static final int MAX_TEXT_BYTES = 1 << 20;
  private static final int FIRST_BUFFER_BYTES = 4 << 10;

  private SiteFiles() {}

  /** Compresses a text; empty if it is too large. */
  public static Optional<String> pack(String text) {
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION);
    try {
      deflater.setInput(plain);
      deflater.finish();
      byte[] packed = new byte[MAX_PACKED / 4 * 3];
      int length = deflater.deflate(packed);
      return deflater.finished() && plain.length <= MAX_TEXT_BYTES
          ? Optional.of(Base64.getEncoder().encodeToString(Arrays.copyOf(packed, length)))
          : Optional.empty();
    } finally {
      deflater.end();
    }
  }

  /** The reverse; empty if the input is damaged or the text too large. */
  public static Optional<String> unpack(String packed) {
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(Base64.getDecoder().decode(packed));
      byte[] plain = new byte[FIRST_BUFFER_BYTES];
      int length = inflater.inflate(plain);
      while (!inflater.finished() && length == plain.length && length < MAX_TEXT_BYTES) {
        plain = Arrays.copyOf(plain, Math.min(MAX_TEXT_BYTES, 2 * length));
        length += inflater.inflate(plain, length, plain.length - length);
      }
      return inflater.finished()
          ? Optional.of(new String(plain, 0, length, StandardCharsets.UTF_8))
          : Optional.empty();
    } catch (DataFormatException | IllegalArgumentException damaged) {
      return Optional.empty();
    } finally {
      inflater.end();
    }
  }

  /** The files after some changes, sorted by name. A change without content removes its file. */
  public static List<SiteFile> with(List<SiteFile> files, List<SiteFile> changes) {
    Map<String, SiteFile> byName = new TreeMap<>();
    Stream.concat(files.stream(), changes.stream()).forEach(file -> byName.put(file.name(), file));
    return byName.values().stream().filter(file -> file.packed() != null).toList();
  }
}
