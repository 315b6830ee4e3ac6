package baton.importer.map.log;

import java.time.Instant;

/** slurmctld's log, which is read only when the time of its last save is known. */
@FunctionalInterface
public interface LogSource {
  LogSource NONE = (savedAt, into) -> {};

  /** Takes a log, the oldest part first. */
  interface Lines {
    /**
     * Takes the next line.
     *
     * @param time its second; the epoch if it has none
     */
    void line(String text, Instant time);

    /**
     * Hears of a part that cannot be read.
     *
     * @param until when it was last written
     * @param why for people, as a clause
     */
    void skipped(Instant until, String why);
  }

  /** Gives the log from some time before the save, as far as it still has that. */
  void read(Instant savedAt, Lines into);
}
