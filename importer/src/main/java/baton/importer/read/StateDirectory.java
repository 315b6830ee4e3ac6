package baton.importer.read;

import baton.importer.state.ClusterName;
import baton.importer.state.DbdMessages;
import baton.importer.state.Fault;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormat.Opening;
import baton.importer.state.StateFormats;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Reads a StateSaveLocation and never writes to it. Each error becomes a {@link Fault}, and a
 * damaged file does not stop the reading of others. slurmctld must not write meanwhile. Not
 * thread-safe.
 */
public final class StateDirectory {

  /** Most bytes of a file that is read whole. */
  private static final int MOST_BYTES = 1 << 28;

  private static final String PREVIOUS = ".old";

  /** What a cluster is taken over with: jobs would be lost with part of them, or what jobs need. */
  private static final Set<StateFormat<?, ?>> NEEDED =
      Set.of(
          StateFormats.JOBS,
          StateFormats.NODES,
          StateFormats.PARTITIONS,
          StateFormats.RESERVATIONS,
          StateFormats.TRIGGERS,
          StateFormats.ASSOCIATIONS);

  private final StateSource source;
  private final Release release;
  private final List<Fault> faults = new ArrayList<>();
  private final Set<Fault> losses = new LinkedHashSet<>();

  private StateDirectory(StateSource source, Release release) {
    this.source = source;
    this.release = release;
  }

  /**
   * Opens it; empty if no file tells a release that is known.
   *
   * @see #release
   */
  public static Optional<StateDirectory> open(StateSource source) {
    return releaseOf(source).map(release -> new StateDirectory(source, release));
  }

  /**
   * Opens it, whatever is in it.
   *
   * @param otherwise its release if no file tells one that is known, as where there is none
   */
  public static StateDirectory of(StateSource source, Release otherwise) {
    return new StateDirectory(source, releaseOf(source).orElse(otherwise));
  }

  /** That of the first file, in the order of {@link StateFormats#ALL}, that tells one. */
  private static Optional<Release> releaseOf(StateSource source) {
    for (String suffix : List.of("", PREVIOUS)) {
      for (StateFormat<?, ?> format : StateFormats.ALL) {
        Optional<Release> release = releaseOf(source, format, format.fileName() + suffix);
        if (format.opening() != Opening.BARE && release.isPresent()) {
          return release;
        }
      }
    }
    return Optional.empty();
  }

  private static <H, R> Optional<Release> releaseOf(
      StateSource source, StateFormat<H, R> format, String path) {
    try (InputStream in = source.open(path).orElse(null)) {
      return in == null
          ? Optional.empty()
          : new RecordReader<>(format, path, in, Release.OLDEST).release();
    } catch (IOException e) {
      return Optional.empty(); // told when the file itself is read
    }
  }

  /** The release of the slurmctld that wrote: that of job_state, if it can be read. */
  public Release release() {
    return release;
  }

  /** What was found wrong until now, in the order in which it was. */
  public List<Fault> faults() {
    return Collections.unmodifiableList(faults);
  }

  /**
   * Those of the faults that would cost a cluster something if it were taken over so: jobs, nodes,
   * partitions, reservations, triggers or QOS that could not be read, in files that were.
   */
  public List<Fault> losses() {
    return List.copyOf(losses);
  }

  private void lose(StateFormat<?, ?> format, Fault fault) {
    faults.add(fault);
    if (NEEDED.contains(format)) {
      losses.add(fault);
    }
  }

  /** Reads a file; all its records are in memory. */
  public <H, R> StateFile<H, R> read(StateFormat<H, R> format) {
    List<R> records = new ArrayList<>();
    StateFile<H, R> file = scan(format, records::add);
    return new StateFile<>(file.path(), file.release(), file.header(), records, file.count());
  }

  /** What a file opens with; empty if it is missing or damaged, which its records tell. */
  public <H, R> Optional<H> header(StateFormat<H, R> format) {
    return header(format, generation(format));
  }

  /** The header of the save before that, which slurmctld keeps beside it. */
  public <H, R> Optional<H> previousHeader(StateFormat<H, R> format) {
    return header(format, format.fileName() + PREVIOUS);
  }

  private <H, R> Optional<H> header(StateFormat<H, R> format, String path) {
    try (InputStream in = source.open(path).orElse(null)) {
      return in == null ? Optional.empty() : new RecordReader<>(format, path, in, release).header();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The bytes of a file, which is there; the caller closes it. */
  public InputStream open(String path) throws IOException {
    return source.open(path).orElseThrow(() -> new FileNotFoundException(path + " is gone"));
  }

  /** Reads a file and gives its records one by one; one at a time is in memory. */
  public <H, R> StateFile<H, R> scan(StateFormat<H, R> format, Consumer<? super R> records) {
    String path = generation(format);
    try (InputStream in = source.open(path).orElse(null)) {
      if (in != null) {
        return scan(format, new RecordReader<>(format, path, in, release), path, records);
      }
      if (format.equals(StateFormats.JOBS) && !exists(path + PREVIOUS) && hasScripts()) {
        lose(format, Fault.of(path, "is missing, and there are scripts of jobs"));
      }
    } catch (IOException e) {
      lose(format, Fault.of(path, "cannot be read: " + e.getMessage()));
    }
    return new StateFile<>(path, Optional.empty(), Optional.empty(), List.of(), 0);
  }

  /** A slurmctld that never had a job has no job_state either until it saves all its files. */
  private boolean hasScripts() throws IOException {
    return source.paths().stream().anyMatch(path -> path.startsWith(JobFiles.SCRIPTS));
  }

  private <H, R> StateFile<H, R> scan(
      StateFormat<H, R> format,
      RecordReader<H, R> reader,
      String path,
      Consumer<? super R> records) {
    reader
        .release()
        .filter(other -> other != release)
        .ifPresent(other ->
            faults.add(
                Fault.of(
                    path,
                    "is from release " + other + ", but the other files are from " + release)));
    for (R record = reader.next(); record != null; record = reader.next()) {
      records.accept(record);
    }
    reader.fault().ifPresent(fault -> lose(format, fault));
    return new StateFile<>(path, reader.release(), reader.header(), List.of(), reader.records());
  }

  /**
   * The file, or its previous generation where slurmctld falls back to it: up to 24.11, when the
   * file itself is missing. What an interrupted save left behind ({@code .new}) it never reads.
   */
  private String generation(StateFormat<?, ?> format) {
    String name = format.fileName();
    String previous = name + PREVIOUS;
    if (exists(name) || !exists(previous)) {
      return name;
    }
    if (!Behaviour.OLD_STATE_IS_READ.in(release)) {
      lose(
          format,
          Fault.of(name, "is missing; release " + release + " does not fall back to " + previous));
      return name;
    }
    lose(format, Fault.of(name, "is missing; " + previous + " is read instead"));
    return previous;
  }

  private boolean exists(String path) {
    try (InputStream in = source.open(path).orElse(null)) {
      return in != null;
    } catch (IOException e) {
      return true; // its reader tells why it cannot be read
    }
  }

  /** The name of the cluster; empty if the file is missing, or damaged. */
  public Optional<ClusterName> clusterName() {
    Optional<byte[]> bytes = whole(ClusterName.FILE);
    Optional<ClusterName> name = bytes.flatMap(ClusterName::parse);
    if (bytes.isPresent() && name.isEmpty()) {
      faults.add(new Fault(ClusterName.FILE, 0, "does not contain a valid cluster name"));
    }
    return name;
  }

  /** What waits for slurmdbd: all that stands before the first damage. */
  public DbdMessages dbdMessages() {
    return DbdMessages.parse(whole(DbdMessages.FILE).orElse(new byte[0]), faults);
  }

  /** Script and environment of a job, or of the array that it is a task of. */
  public JobFiles jobFiles(JobId job) {
    return new JobFiles(script(job), environment(job));
  }

  /** The script alone. */
  public Optional<Bytes> script(JobId job) {
    String path = JobFiles.scriptPath(job);
    return whole(path).flatMap(bytes -> JobFiles.parseScript(path, bytes, faults));
  }

  /** The environment alone. */
  public Optional<List<Bytes>> environment(JobId job) {
    String path = JobFiles.environmentPath(job);
    return whole(path).flatMap(bytes -> JobFiles.parseEnvironment(path, bytes, faults));
  }

  /** The crontab of a user; empty if there is none, or it is damaged. */
  public Optional<JobFiles.SavedCrontab> crontab(Uid user) {
    String path = JobFiles.crontabPath(user);
    return whole(path).flatMap(bytes -> JobFiles.parseCrontab(path, bytes, faults));
  }

  /**
   * Reads the scripts and environments of these jobs for what is wrong with them alone. There may
   * be 200,000, so several are read at a time; the source must bear that.
   */
  public void checkJobFiles(Collection<JobId> jobs) {
    jobs.parallelStream()
        .flatMap(job -> {
          StateDirectory reader = new StateDirectory(source, release);
          reader.jobFiles(job);
          return reader.faults.stream();
        })
        .forEachOrdered(faults::add);
  }

  /**
   * Why scripts or environments of these jobs cannot be read; jobs that have both are not there.
   * Several are read at a time.
   */
  public Map<JobId, String> lostJobFiles(Collection<JobId> jobs) {
    Map<JobId, String> lost = new ConcurrentSkipListMap<>();
    jobs.parallelStream()
        .forEach(job -> {
          StateDirectory reader = new StateDirectory(source, release);
          JobFiles files = reader.jobFiles(job);
          if (files.script().isEmpty() || files.environment().isEmpty()) {
            String missing =
                files.script().isEmpty() ? JobFiles.scriptPath(job) : JobFiles.environmentPath(job);
            Fault gone = Fault.of(missing, "is missing");
            lost.put(job, reader.faults.stream().findFirst().orElse(gone).toString());
          } else if (files.areTooLarge()) {
            lost.put(
                job,
                "its script and environment have more than "
                    + (JobFiles.MOST_BYTES >> 20)
                    + " MiB");
          }
        });
    return lost;
  }

  /** The paths of all files; none, with a fault, if they cannot be listed. */
  public Set<String> paths() {
    return listed(source::paths);
  }

  /** As {@link StateSource#pathsBesideScripts}; none, with a fault, if they cannot be listed. */
  public Set<String> pathsBesideScripts() {
    return listed(source::pathsBesideScripts);
  }

  private Set<String> listed(Listing listing) {
    try {
      return listing.paths();
    } catch (IOException e) {
      faults.add(Fault.of(".", "cannot be listed: " + e.getMessage()));
      return Set.of();
    }
  }

  @FunctionalInterface
  private interface Listing {
    Set<String> paths() throws IOException;
  }

  /** The bytes of a file as they are; empty if it is missing, unreadable or too large. */
  public Optional<byte[]> whole(String path) {
    try (InputStream in = source.open(path).orElse(null)) {
      if (in == null) {
        return Optional.empty();
      }
      byte[] bytes = in.readNBytes(MOST_BYTES + 1);
      if (bytes.length <= MOST_BYTES) {
        return Optional.of(bytes);
      }
      faults.add(new Fault(path, MOST_BYTES, "exceeds the maximum file size"));
    } catch (IOException e) {
      faults.add(Fault.of(path, "cannot be read: " + e.getMessage()));
    }
    return Optional.empty();
  }
}
