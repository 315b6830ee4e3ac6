package baton.shadow.takeover;

import baton.controller.auth.JwtSettings;
import baton.controller.conf.ControllerHost;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.report.Samples;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.snapshot.DurableFile;
import baton.importer.read.SlurmctldFile;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import baton.importer.write.FileOwner;
import baton.importer.write.RecordWriter;
import baton.protocol.conf.ConfReader;
import baton.protocol.state.TriggerStateHeader;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.shadow.forecast.Forecast;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Runs a takeover and handback with the site's slurmctld on copies of its state and configuration.
 * Namespaces isolate it from the nodes and the site's files. Needs root on slurmctld's host.
 * Blocking; not thread-safe.
 */
public final class Rehearsal {
  private static final String SCRIPT = "rehearse.sh";
  private static final String CONF = "slurm.conf";
  private static final String SITE_CONF = "slurm.conf.site";

  /** What begins a command that reaches nobody. */
  private static final List<String> NAMESPACES =
      List.of(
          "unshare",
          "--net",
          "--uts",
          "--mount",
          "--pid",
          "--fork",
          "--kill-child",
          "--mount-proc");

  /** From the launcher: without these, each JVM warns of what its libraries do. */
  private static final String LIBRARY_OPTIONS = System.getProperty("baton.libraryOptions", "");

  /** As the script says it of jobs that are gone. */
  private static final int STRANGE = 3;

  /** Jobs that are named in one list. */
  private static final int MOST_NAMED = 20;

  /** A queue of weeks takes long to play. */
  private static final Duration LOOK_AHEAD = Duration.ofSeconds(30);

  /**
   * What must not run for jobs and nodes that are only played. Some of these keys are lists from
   * 24.05 on, where a later line adds to an earlier one.
   */
  private static final Pattern PROGRAMS =
      Pattern.compile(
          "(?im)(?<=^|\\s)((?:Prolog|Epilog)Slurmctld|MailProg|SlurmctldPrimaryO(?:n|ff)Prog"
              + "|(?:Resume|ResumeFail|Suspend|Reboot)Program)\\s*=\\s*(?:\"[^\"]*\"|\\S+)");

  /**
   * A rehearsal submits nothing, and slurmctld exits if job_submit.lua cannot write its log or
   * reach a server as it loads.
   */
  private static final Pattern JOB_SUBMIT_PLUGINS =
      Pattern.compile("(?im)(?<=^|\\s)JobSubmitPlugins\\h*=\\h*(?:\"[^\"]*\"|\\S*)");

  private final Site site;
  private final Path conf;
  private final Class<?> baton;
  private final boolean withoutLost;
  private final PrintWriter out;
  private volatile Process played;

  /**
   * @param conf the site's slurm.conf
   * @param baton the main class of the command
   * @param withoutLost whether to go on without jobs and reservations that cannot be taken over
   * @param out standard output
   */
  public Rehearsal(Site site, Path conf, Class<?> baton, boolean withoutLost, PrintWriter out) {
    this.site = site;
    this.conf = conf;
    this.baton = baton;
    this.withoutLost = withoutLost;
    this.out = out;
  }

  /**
   * Plays it; what happens is told on standard output.
   *
   * @return 0 if every job came through, and would start and end some day
   * @throws MigrationRefused if what slurmctld saved is damaged
   */
  public int run() throws IOException, MigrationRefused, InterruptedException {
    requireNamespaces(NAMESPACES);
    new LastSaved(site.state(), () -> true).read(LastSaved::whole);
    requireAccounts();
    Path work = Files.createTempDirectory("baton-rehearsal-");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(work), "rehearsal-cleanup"));
    try {
      Files.setPosixFilePermissions(work, PosixFilePermissions.fromString("rwxr-xr-x"));
      copy(
          site.state(),
          work.resolve("state"),
          one -> SlurmctldFile.isOne(one) || one.equals(JwtSettings.DEFAULT_KEY));
      copy(conf.toRealPath().getParent(), work.resolve("conf"), one -> true);
      configure(work);
      withoutTriggers(work.resolve("state"));
      writeCommand(
          work.resolve("baton"),
          baton,
          LIBRARY_OPTIONS,
          Files.createDirectory(work.resolve("tmp")));
      boolean fine = lookAhead(work.resolve("state"));
      int code = play(work);
      if (code == 0 && !fine) {
        say("the rehearsal failed: jobs named above would never start, or would end early");
        return STRANGE;
      }
      return code;
    } finally {
      cleanUp(work);
    }
  }

  /** The copy reaches no slurmdbd, and slurmctld does not start without knowing the accounts. */
  private void requireAccounts() throws MigrationRefused {
    String storage = site.conf().values().text("AccountingStorageType", site.release());
    if (storage != null
        && storage.toLowerCase(Locale.ROOT).endsWith("slurmdbd")
        && !Files.exists(site.state().resolve(StateFormats.ASSOCIATIONS.fileName()))) {
      throw new MigrationRefused(
          "slurmctld has not saved its accounts yet, and a rehearsal cannot reach"
              + " slurmdbd. Try again in five minutes. Nothing was changed");
    }
  }

  /** Also at a signal. All processes in the namespaces end with the one that made them. */
  private synchronized void cleanUp(Path work) {
    try {
      if (played != null) {
        played.destroyForcibly().onExit().join();
      }
      if (Files.exists(work)) {
        DurableFile.deleteTree(work);
      }
    } catch (IOException e) {
      say("the copy in " + work + " could not be deleted: " + e.getMessage());
    }
  }

  /** Most containers have no right to make them, and root without it is told so by nobody else. */
  static void requireNamespaces(List<String> unshare)
      throws IOException, MigrationRefused, InterruptedException {
    List<String> command = new ArrayList<>(unshare);
    command.addAll(List.of("ip", "link", "add", "rehearsal", "type", "bridge"));
    Process probe =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (probe.waitFor() != 0) {
      throw new MigrationRefused(
          "a rehearsal needs the right to make network and mount namespaces, which most containers"
              + " lack: run it as root on a host or in a virtual machine, with iproute2."
              + " Nothing was changed");
    }
  }

  /** Whether all jobs would start, run and end under Baton, as far as can be told from here. */
  private boolean lookAhead(Path state) throws IOException {
    say("-- looking ahead: each job ends when its time limit is up");
    MemoryCluster cluster = new MemoryCluster(site.conf());
    ClusterImport.run(
        cluster,
        cluster.state(),
        StateSource.of(state),
        new ClusterImport.Manner(false, withoutLost),
        ClusterImport.nothingAhead(),
        () -> {});
    Instant from = Instant.now();
    Forecast.Outlook outlook = Forecast.of(cluster.state(), from, Rehearsal::budget);
    say(
        "of the pending jobs, "
            + outlook.started()
            + " would start"
            + (outlook.whole()
                ? ""
                : " by "
                    + outlook.until()
                    + ". The simulation ran out of time there, so not all others were checked"));
    outlook.strange().forEach((job, what) -> say("  job " + job + " " + what));
    outlook
        .left()
        .forEach((reason, jobs) ->
            say("  would not start (" + reason + "): " + Samples.withCommas(jobs, MOST_NAMED)));
    List<JobId> suspended =
        cluster.state().jobs().values().stream()
            .filter(job -> JobLifecycle.isSuspended(job) && !GangRole.isWaiting(job))
            .map(Job::id)
            .toList();
    if (!suspended.isEmpty()) {
      say(
          "  stay suspended, and keep memory and GPUs: "
              + Samples.withCommas(suspended, MOST_NAMED));
    }
    if (outlook.started() > 0) {
      compareWithPlan(outlook.planned(), from);
    }
    return outlook.strange().isEmpty();
  }

  private static Budget budget() {
    long end = System.nanoTime() + LOOK_AHEAD.toNanos();
    return () -> System.nanoTime() - end < 0;
  }

  /** slurmctld saves what its backfill scheduler has worked out in the same way. */
  private void compareWithPlan(List<Forecast.Planned> planned, Instant from) {
    if (planned.isEmpty()) {
      say("slurmctld has saved no planned start that can be compared");
      return;
    }
    List<Forecast.Planned> shifted =
        planned.stream().filter(one -> one.compare(from) != 0).toList();
    long later = shifted.stream().filter(one -> one.compare(from) > 0).count();
    say(
        "slurmctld has planned when "
            + planned.size()
            + " of them start: under Baton "
            + (planned.size() - shifted.size())
            + " would start at about that time, "
            + (shifted.size() - later)
            + " earlier, "
            + later
            + " later");
    for (Forecast.Planned one : shifted.subList(0, Math.min(MOST_NAMED, shifted.size()))) {
      say("  job " + one.job() + " at " + local(one.ours()) + " instead of " + local(one.theirs()));
    }
  }

  private static String local(Instant time) {
    return LocalDateTime.ofInstant(time.truncatedTo(ChronoUnit.SECONDS), ZoneId.systemDefault())
        .toString();
  }

  /** What is played afterwards says more on the same standard output. */
  private void say(String line) {
    out.println(line);
    out.flush();
  }

  /** The later of two settings counts. */
  private void configure(Path work) throws IOException {
    String harmless = withoutPrograms(conf, site.conf().clusterName(), site.release());
    Files.write(work.resolve("conf").resolve(SITE_CONF), harmless.getBytes(StandardCharsets.UTF_8));
    List<String> lines = new ArrayList<>(List.of("include " + SITE_CONF));
    lines.add("StateSaveLocation=" + work.resolve("state"));
    lines.add("SlurmctldLogFile=" + work.resolve("slurmctld.log"));
    // slurmctld ends if it cannot open these, and nothing else can be written there
    lines.add("SlurmSchedLogFile=" + work.resolve("sched.log"));
    lines.add("JobCompType=jobcomp/none");
    lines.add("SlurmctldPidFile=" + work.resolve("slurmctld.pid"));
    Files.write(work.resolve("conf").resolve(CONF), lines);
  }

  /** As one file: an absolute Include would lead from the copy back to the site's own files. */
  static String withoutPrograms(Path conf, String clusterName, Release release) {
    String whole = ConfReader.flatten(conf, clusterName, release);
    String withoutPlugins = JOB_SUBMIT_PLUGINS.matcher(whole).replaceAll("");
    return PROGRAMS.matcher(withoutPlugins).replaceAll("$1=/bin/true");
  }

  /** They name programs of users, too, which run when a node does not answer. */
  private void withoutTriggers(Path state) throws IOException {
    Path file = state.resolve(StateFormats.TRIGGERS.fileName());
    if (!Files.exists(file)) {
      return;
    }
    TriggerStateHeader header =
        StateFormats.TRIGGERS
            .stamp()
            .with(TriggerStateHeader.DEFAULT, site.release().protocolVersion());
    try (OutputStream out = Files.newOutputStream(file)) {
      new RecordWriter<>(StateFormats.TRIGGERS, header, site.release(), out).flush();
    }
  }

  /** This program, as it was started, but for where temporary files can be written. */
  static void writeCommand(Path file, Class<?> baton, String options, Path temporary)
      throws IOException {
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxrwxrwx"));
    String java = ProcessHandle.current().info().command().orElse("java");
    String classes = System.getProperty("java.class.path");
    Files.writeString(
        file,
        "#!/bin/sh\nexec '%s' %s -Djava.io.tmpdir='%s' -cp '%s' %s \"$@\"\n"
            .formatted(java, options, temporary, classes, baton.getName()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private int play(Path work) throws IOException, InterruptedException {
    Path script = work.resolve(SCRIPT);
    try (InputStream in = Rehearsal.class.getResourceAsStream(SCRIPT)) {
      Files.copy(in, script);
    }
    List<String> command = new ArrayList<>(NAMESPACES);
    command.addAll(List.of("bash", script.toString()));
    ProcessBuilder unshare = new ProcessBuilder(command);
    Map<String, String> environment = unshare.environment();
    environment.put("WORK", work.toString());
    environment.put("RELEASE", site.release().label());
    environment.put("HOSTS", hosts());
    environment.put("WITHOUT", withoutLost ? "--without-lost" : "");
    played = unshare.inheritIO().start();
    return played.waitFor();
  }

  private String hosts() throws IOException {
    List<String> hosts = new ArrayList<>();
    for (ControllerHost host : site.conf().controllers()) {
      hosts.add(host.name() + "=" + InetAddress.getByName(host.address()).getHostAddress());
    }
    return String.join(" ", hosts);
  }

  /**
   * slurmctld may replace and delete files meanwhile: those that are gone are left out. So is the
   * copy itself, where temporary files go into the directory that is copied.
   *
   * @param wanted which of the names in the directory
   */
  static void copy(Path from, Path to, Predicate<String> wanted) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes is)
              throws IOException {
            return directory.equals(from) || (isWanted(directory) && !to.startsWith(directory))
                ? copyOne(directory)
                : FileVisitResult.SKIP_SUBTREE;
          }

          private boolean isWanted(Path one) {
            return wanted.test(from.relativize(one).getName(0).toString());
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes is) throws IOException {
            return is.isOther() || !isWanted(file) ? FileVisitResult.CONTINUE : copyOne(file);
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          private FileVisitResult copyOne(Path one) throws IOException {
            Path copy = to.resolve(from.relativize(one).toString());
            try {
              Files.copy(one, copy, StandardCopyOption.COPY_ATTRIBUTES);
              FileOwner.of(one).give(copy);
            } catch (NoSuchFileException gone) {
              return FileVisitResult.CONTINUE;
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
