package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.command.ChangeOwnership;
import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.model.Ownership;
import baton.controller.startup.LoadedConfiguration;
import baton.importer.state.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Both sides of a migration, and its progress output. Not thread-safe. */
public final class Migration {
  private static final long HEAP_MIB = Runtime.getRuntime().maxMemory() >> 20;

  private final ClusterAccess controllers;
  private final Site site;
  private final Slurmctld slurmctld;
  private final ClusterMark mark;
  private final Consumer<String> steps;
  private Optional<String> post = Optional.empty();

  private LongSupplier nanos = System::nanoTime;

  /** Null while only things are looked at. */
  private MigrationLease hold;

  /**
   * @param steps told each step when it is done, a line each
   */
  public Migration(ClusterAccess controllers, Site site, Consumer<String> steps) {
    this(controllers, site, new Slurmctld(site), steps);
  }

  Migration(ClusterAccess controllers, Site site, Slurmctld slurmctld, Consumer<String> steps) {
    this.controllers = controllers;
    this.site = site;
    this.slurmctld = slurmctld;
    this.mark = new ClusterMark(site.state());
    this.steps = steps;
  }

  /** The same with slurm.conf as it is now; as it was, if the file cannot be used now. */
  Migration withConfReadAgain() {
    SlurmConf conf;
    try {
      conf = LoadedConfiguration.quietly(site.conf().file(), site.release());
    } catch (StartRefused unusable) {
      say("cannot reload slurm.conf, using the version read earlier: %s", unusable.getMessage());
      return this;
    }
    Site now =
        new Site(conf, site.release(), site.state(), site.stop(), site.start(), site.ownUnits());
    Migration again = new Migration(controllers, now, slurmctld, steps);
    again.post = post;
    return again;
  }

  /** Sets the clock by which the lease notices that this process stood still. */
  Migration timedBy(LongSupplier clock) {
    nanos = clock;
    return this;
  }

  ClusterAccess controllers() {
    return hold == null ? controllers : hold;
  }

  /** The steps of a move. */
  @FunctionalInterface
  interface Steps {
    void take() throws IOException, MigrationRefused, InterruptedException;
  }

  /**
   * Takes them while nobody else moves the cluster.
   *
   * @param command what does, for people
   */
  void alone(String command, Steps steps)
      throws IOException, MigrationRefused, InterruptedException {
    try (MigrationLease taken = MigrationLease.take(controllers, command, nanos)) {
      hold = taken;
      steps.take();
    } catch (OutOfMemoryError full) {
      throw failure(full);
    } finally {
      hold = null;
      slurmctld.mayLive();
    }
  }

  /** What is said of a step that threw what it should not. The move goes back all the same. */
  static IOException failure(Throwable thrown) {
    String what =
        thrown instanceof OutOfMemoryError
            ? ("this command ran out of memory. Raise its heap limit of %d MiB, for"
                    + " example with BATON_JAVA_OPTS=-Xmx%dm")
                .formatted(HEAP_MIB, 4 * HEAP_MIB)
            : "internal error in Baton: " + thrown;
    return new IOException(what, thrown);
  }

  /** Goes before each step that the controllers do not see: another may have taken over. */
  void requireAlone() throws IOException {
    hold.require();
  }

  /** slurmctld's side. */
  public Site site() {
    return site;
  }

  /** What a signal to this process does to the move. */
  public Interruption interruption() {
    return slurmctld.interruption();
  }

  Slurmctld slurmctld() {
    return slurmctld;
  }

  ClusterMark mark() {
    return mark;
  }

  /** Keeps slurmctld from starting. */
  void mark(ClusterMark.Reason reason) throws IOException {
    mark.set(reason, site.conf().clusterName());
  }

  /** This command itself stands there as a backup does. */
  void takesPost(String place) {
    post = Optional.of(place);
  }

  boolean isPost(String place) {
    return post.equals(Optional.of(place));
  }

  @SuppressWarnings("AnnotateFormatMethod") // that annotation is not a dependency
  void say(String format, Object... arguments) {
    steps.accept(String.format(Locale.ROOT, format, arguments));
  }

  void tell(String title, List<Fault> faults) {
    if (!faults.isEmpty()) {
      say("%s:", title);
      faults.forEach(fault -> say("  %s", fault.toString().replaceAll("\\p{Cntrl}", "?")));
    }
  }

  static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  /** Changes who runs the cluster; returns why not, if it is refused. */
  Optional<String> change(Ownership next) throws IOException {
    return controllers().carryOut(ChangeOwnership.builder().ownership(next).build());
  }

  /** As {@link #change}, where a refusal is a failure. */
  void own(Ownership next) throws IOException {
    Optional<String> refusal = change(next);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
  }
}
