package baton.controller.conf;

import baton.controller.process.ProcessTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the system's databases, LDAP and the like included, through the name service switch. */
final class Getent {
  private static final Logger LOG = LoggerFactory.getLogger(Getent.class);
  private static final String PROGRAM = "getent";
  private static final int ID_COLUMN = 2;
  private static final int MOST_AT_ONCE = 1000;

  /** All were found, or some were not. Others are of a switch or a service that is out of order. */
  private static final Set<Integer> ANSWERED = Set.of(0, 2);

  /** Half a million users. */
  private static final int MOST_BYTES = 64 << 20;

  private Getent() {}

  /** Whether it can be asked for. Directories have names such as {@code AD\domain users}. */
  static boolean isName(String name) {
    return name.matches("[^-:\\p{Cntrl}][^:\\p{Cntrl}]{0,255}");
  }

  /**
   * Returns entries by their columns; none for keys that nobody has.
   *
   * @param keys which ones; all where there are none
   * @param atMost how long it may take
   * @throws NameServiceFailure if there is no answer by then, or none that is whole
   */
  static List<String[]> ask(String database, List<String> keys, Duration atMost) {
    return ask(PROGRAM, database, keys, atMost);
  }

  /**
   * The names of users or groups; without those that the system does not know, or cannot tell.
   *
   * @param ids each prints as its number
   * @param atMost for each thousand of them
   */
  static <T> Map<T, String> names(
      String database, Collection<T> ids, LongFunction<T> idOf, Duration atMost) {
    Map<T, String> names = new HashMap<>();
    List<String> keys = ids.stream().map(Object::toString).toList();
    try {
      for (int from = 0; from < keys.size(); from += MOST_AT_ONCE) {
        List<String> some = keys.subList(from, Math.min(keys.size(), from + MOST_AT_ONCE));
        for (String[] entry : ask(database, some, atMost)) {
          if (hasId(entry)) {
            names.put(idOf.apply(id(entry)), entry[0]);
          }
        }
      }
    } catch (NameServiceFailure failure) {
      LOG.warn("Cannot look up the names of {} ids: {}", keys.size(), failure.getMessage());
    }
    return names;
  }

  /** True if an entry of passwd or group has a number as its uid or gid. */
  static boolean hasId(String[] entry) {
    return entry.length > ID_COLUMN && entry[ID_COLUMN].matches("[0-9]{1,10}");
  }

  static long id(String[] entry) {
    return Long.parseLong(entry[ID_COLUMN]);
  }

  /**
   * The ids of logins that are numbers, which getent would take for ids. {@code id} tries the name
   * first and then the id, as Slurm does. It says nothing of those that it does not find.
   */
  static List<String[]> askIds(List<String> numbers, Duration atMost) {
    return run("id", "-u", numbers, atMost, Set.of(0, 1));
  }

  /** The same of another program. */
  static List<String[]> ask(String program, String database, List<String> keys, Duration atMost) {
    return run(program, database, keys, atMost, ANSWERED);
  }

  private static List<String[]> run(
      String program, String database, List<String> keys, Duration atMost, Set<Integer> answered) {
    List<String> command = new ArrayList<>(List.of(program, database));
    command.addAll(keys);
    String asked = program + " " + database + (keys.size() == 1 ? " " + keys.get(0) : "");
    Process process;
    try {
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    } catch (IOException e) {
      throw new NameServiceFailure(asked + " cannot be run: " + e.getMessage(), e);
    }
    try {
      return entries(asked, process, atMost, answered);
    } finally {
      // The program may be a script of the site, whose children hold the output open.
      ProcessTree.kill(process);
      process.destroyForcibly(); // closes its streams
    }
  }

  /**
   * Asks for many keys. If that takes too long, it asks for one after the other: a directory that
   * is slow still answers, and one that is down fails at the first.
   */
  static List<String[]> askPatiently(
      String database, List<String> keys, Duration forAll, Duration forOne) {
    return askPatiently(PROGRAM, database, keys, forAll, forOne);
  }

  /** The same of another program. */
  static List<String[]> askPatiently(
      String program, String database, List<String> keys, Duration forAll, Duration forOne) {
    try {
      return ask(program, database, keys, forAll);
    } catch (NameServiceFailure failure) {
      if (keys.size() < 2 || !(failure.getCause() instanceof TimeoutException)) {
        throw failure;
      }
      List<String[]> entries = new ArrayList<>();
      keys.forEach(key -> entries.addAll(ask(program, database, List.of(key), forOne)));
      return entries;
    }
  }

  private static List<String[]> entries(
      String asked, Process process, Duration atMost, Set<Integer> answered) {
    long end = System.nanoTime() + atMost.toNanos();
    CompletableFuture<byte[]> output = new CompletableFuture<>();
    // who reads a pipe cannot be interrupted
    Thread reader = new Thread(() -> read(process, output), PROGRAM);
    reader.setDaemon(true);
    reader.start();
    try {
      byte[] text = output.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
      if (text.length > MOST_BYTES) {
        throw new NameServiceFailure(asked + " returned more than " + MOST_BYTES + " bytes");
      }
      if (!process.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
      if (!answered.contains(process.exitValue())) {
        throw new NameServiceFailure(asked + " failed with exit code " + process.exitValue());
      }
      return new String(text, StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split(":", -1))
          .toList();
    } catch (TimeoutException e) {
      throw new NameServiceFailure(
          asked + " gave no answer within " + atMost.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new NameServiceFailure(asked + " cannot be read", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NameServiceFailure(asked + " was interrupted", e);
    }
  }

  private static void read(Process process, CompletableFuture<byte[]> output) {
    try (InputStream in = process.getInputStream()) {
      output.complete(in.readNBytes(MOST_BYTES + 1));
    } catch (IOException e) {
      output.completeExceptionally(e);
    }
  }
}
