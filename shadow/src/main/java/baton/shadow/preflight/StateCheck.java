package baton.shadow.preflight;

import baton.controller.conf.SlurmConf;
import baton.controller.report.Samples;
import baton.importer.map.trigger.TriggerMap;
import baton.importer.read.ConsistencyCheck;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.ClusterName;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.FederationState;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.type.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks slurmctld's saved state and its jobs' needs, without reading scripts. slurmctld may be
 * writing, so an inconsistency counts only if a second read confirms it.
 */
public final class StateCheck implements Check {
  private static final String NAME = "state";
  private static final int MOST_FAULTS = 3;

  private final SlurmConf conf;
  private final Path directory;
  private final Duration pause;

  /**
   * @param directory StateSaveLocation, or a copy of it
   * @param pause until a second reading; longer than slurmctld may take to save what changed; zero
   *     if nobody writes there
   */
  public StateCheck(SlurmConf conf, Path directory, Duration pause) {
    this.conf = conf;
    this.directory = directory;
    this.pause = pause;
  }

  /** One reading. */
  private record Reading(
      StateDirectory state,
      StateFiles files,
      JobNeeds needs,
      List<Fault> damage,
      List<Fault> contradictions) {}

  @Override
  public List<Finding> look() {
    if (isForbidden()) {
      return List.of(
          Finding.warn(
              NAME,
              directory + " may not be read by this user",
              "The saved jobs were not checked.",
              "Run this as root or SlurmUser, or name a copy with --state."));
    }
    Optional<Reading> first = read().or(this::later);
    if (first.isEmpty()) {
      return List.of(
          Finding.noGo(
              NAME,
              directory
                  + " has no state file of a release from "
                  + Release.OLDEST
                  + " to "
                  + Release.NEWEST,
              "Baton could not import slurmctld's jobs.",
              "Run this on the controller's host, or name a copy of StateSaveLocation with"
                  + " --state."));
    }
    Reading reading = first.get();
    Optional<TakeoverMark> mark =
        reading
            .files()
            .clusterName()
            .flatMap(name -> TakeoverMark.of(name.name(), conf.clusterName()));
    if (mark.isPresent()) {
      return List.of(marked(mark.get()));
    }
    List<Fault> damage = reading.damage();
    List<Fault> contradictions = reading.contradictions();
    if (!damage.isEmpty() || !contradictions.isEmpty()) {
      Reading again = later().orElse(reading);
      damage = damage.stream().filter(Set.copyOf(again.damage())::contains).toList();
      contradictions =
          contradictions.stream().filter(Set.copyOf(again.contradictions())::contains).toList();
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(
        Finding.go(
            NAME,
            directory
                + " is from Slurm "
                + reading.state().release()
                + "; "
                + reading.needs().summary()));
    if (!damage.isEmpty()) {
      findings.add(damaged(damage));
    }
    if (!contradictions.isEmpty()) {
      findings.add(unfit(contradictions));
    }
    findings.addAll(others(reading));
    findings.addAll(TakenState.losses(conf, reading.state(), reading.files()));
    findings.addAll(reading.needs().differences());
    return Collections.unmodifiableList(findings);
  }

  private Optional<Reading> read() {
    return StateDirectory.open(StateSource.of(directory))
        .map(state -> {
          StateFiles files = StateFiles.read(state);
          JobNeeds needs = new JobNeeds(conf);
          ConsistencyCheck check = new ConsistencyCheck(files, state.release(), state.paths());
          StateFile<JobStateHeader, SavedJob> jobs =
              state.scan(
                  StateFormats.JOBS,
                  job -> {
                    needs.accept(job);
                    check.accept(job);
                  });
          List<Fault> contradictions = check.end(jobs.header().orElse(JobStateHeader.DEFAULT));
          return new Reading(state, files, needs, List.copyOf(state.faults()), contradictions);
        });
  }

  private boolean isForbidden() {
    Path jobs = directory.resolve(StateFormats.JOBS.fileName());
    boolean directoryIs = !Files.notExists(directory) && !Files.isReadable(directory);
    return directoryIs || (Files.exists(jobs) && !Files.isReadable(jobs));
  }

  /** A second reading; empty if nobody writes there, so that it would be like the first. */
  private Optional<Reading> later() {
    if (pause.isZero()) {
      return Optional.empty();
    }
    try {
      Thread.sleep(pause.toMillis());
      return read();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private Finding marked(TakeoverMark mark) {
    return Finding.noGo(
        NAME,
        directory + ": " + mark.meaning(),
        "slurmctld refuses to start there. Do not change the clustername file: jobs could run twice.",
        mark.remedy());
  }

  private Finding damaged(List<Fault> faults) {
    return new Finding(
        NAME,
        Verdict.NO_GO,
        "damaged: " + some(faults, faults.size()),
        "damaged: " + some(faults, MOST_FAULTS),
        "Jobs that cannot be read would be lost.",
        "baton import --state "
            + directory
            + " lists all errors. slurmctld rewrites a file when its contents change.");
  }

  private Finding unfit(List<Fault> faults) {
    String found = "inconsistent state files: ";
    String all = found + some(faults, faults.size());
    String brief = found + some(faults, MOST_FAULTS);
    return pause.isZero()
        ? new Finding(
            NAME,
            Verdict.NO_GO,
            all,
            brief,
            "Part of a file is missing, so jobs may be missing too.",
            "baton import --state " + directory + " lists all errors.")
        : new Finding(
            NAME,
            Verdict.WARN,
            all,
            brief,
            "Either slurmctld has just started and has not saved all files yet, or a file"
                + " is truncated.",
            "Run this again in five minutes, when all files have been saved.");
  }

  private static String some(List<Fault> faults, int most) {
    return Samples.withSemicolons(faults, most);
  }

  private List<Finding> others(Reading reading) {
    List<Finding> findings = new ArrayList<>();
    String name = reading.files().clusterName().map(ClusterName::name).orElse("");
    if (!name.isEmpty() && !name.equalsIgnoreCase(conf.clusterName())) {
      findings.add(
          Finding.noGo(
              NAME,
              "the state belongs to cluster "
                  + name
                  + ", but slurm.conf names "
                  + conf.clusterName(),
              "Baton would take jobs of another cluster.",
              "Use a slurm.conf and a state directory from the same cluster."));
    }
    boolean federated =
        reading
            .state()
            .read(StateFormats.FEDERATION)
            .header()
            .map(FederationState::federation)
            .filter(federation -> federation != null && federation.present())
            .isPresent();
    if (federated) {
      findings.add(
          Finding.noGo(
              NAME,
              "the cluster belongs to a federation",
              "Baton does not talk to its other clusters: a job could run on two of them.",
              "Take the cluster out of the federation first (sacctmgr modify federation)."));
    }
    warn(
        findings,
        reading.files().triggers().records().stream()
            .filter(trigger -> !TriggerMap.isHonoured(trigger))
            .count(),
        "triggers (strigger) of slurmctld, slurmdbd or burst buffers, or of jobs named by SLUID",
        "Their programs are not run.",
        "Watch /metrics of Baton instead.");
    return findings;
  }

  private static void warn(
      List<Finding> findings, long count, String what, String otherwise, String remedy) {
    if (count > 0) {
      findings.add(Finding.warn(NAME, what + ": " + count, otherwise, remedy));
    }
  }
}
