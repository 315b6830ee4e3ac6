package baton.controller.conf.text;

import baton.protocol.type.Release;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What Slurm's own programs do with a key of slurm.conf: of those that they do not know they refuse
 * the whole file, so that neither slurmctld nor slurmd starts. Some that were removed are read
 * still; these stand in {@code removed-keys.tsv} beside this class.
 *
 * @param outcome what becomes of the key
 * @param remedy what to do about it; empty if all is well
 */
public record KeySupport(Treatment outcome, String remedy) {
  private static final String TABLE = "removed-keys.tsv";
  private static final int COLUMNS = 5;
  private static final KeySupport TAKEN = new KeySupport(Treatment.TAKEN, "");
  private static final List<Removed> REMOVED = load();

  /** What becomes of a key. */
  public enum Treatment {
    TAKEN,
    /** With an error in each program's log. */
    IGNORED,
    /** With the whole file. */
    REFUSED
  }

  /** A line of the table. */
  private record Removed(
      String key, List<Release> releases, Pattern values, KeySupport reception) {}

  /** What a release does with a key that a file sets. */
  public static KeySupport of(PlacedSetting setting, Release release) {
    for (Removed removed : REMOVED) {
      if (setting.section() == ConfSection.TOP
          && removed.key().equalsIgnoreCase(setting.key())
          && removed.releases().contains(release)
          && removed.values().matcher(setting.value()).matches()) {
        return removed.reception();
      }
    }
    Optional<ConfKey> known = ConfKeys.get().find(setting.section(), setting.key());
    if (known.isEmpty()) {
      return refused(
          ConfKeys.get()
              .nearest(setting.section(), setting.key())
              .map(key -> "Did you mean " + key.name() + "? Correct it or remove it.")
              .orElse("Correct it or remove it."));
    }
    return ConfKey.releasesIn(known.get().releases()).contains(release)
        ? TAKEN
        : refused("It is a key of " + known.get().releases() + ": remove it.");
  }

  private static KeySupport refused(String remedy) {
    return new KeySupport(Treatment.REFUSED, remedy);
  }

  private static List<Removed> load() {
    List<Removed> all = new ArrayList<>();
    try (InputStream in = KeySupport.class.getResourceAsStream(TABLE);
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (!line.startsWith("#")) {
          all.add(removed(line.split("\t", -1)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(TABLE, e);
    }
    return all;
  }

  private static Removed removed(String[] column) {
    if (column.length != COLUMNS) {
      throw new IllegalStateException(TABLE + ": not " + COLUMNS + " columns: " + column[0]);
    }
    Treatment outcome = column[3].equals("ignored") ? Treatment.IGNORED : Treatment.REFUSED;
    return new Removed(
        column[0],
        ConfKey.releasesIn(column[1]),
        Pattern.compile(column[2]),
        new KeySupport(outcome, column[4]));
  }
}
