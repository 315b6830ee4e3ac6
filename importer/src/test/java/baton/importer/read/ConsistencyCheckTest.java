package baton.importer.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.importer.Fixture;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedStep;
import baton.protocol.type.JobId;
import baton.protocol.type.StepId;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Each kind of contradiction, made in an undamaged state by hand, is told in its own words. */
class ConsistencyCheckTest {

  private static final Fixture FIXTURE = Fixture.of("24.11");

  private static List<String> with(long id, UnaryOperator<SavedJob.Builder> change) {
    StateDirectory state = StateDirectory.open(FIXTURE).orElseThrow();
    StateFile<JobStateHeader, SavedJob> file = state.read(StateFormats.JOBS);
    return found(
        state,
        file.header().orElseThrow(),
        file.records().stream()
            .map(job -> job.jobId().value() == id ? change.apply(job.toBuilder()).build() : job)
            .toList());
  }

  private static List<String> found(
      StateDirectory state, JobStateHeader header, List<SavedJob> jobs) {
    ConsistencyCheck check =
        new ConsistencyCheck(StateFiles.read(state), state.release(), state.paths());
    jobs.forEach(check::accept);
    assertEquals(List.of(), state.faults());
    return check.end(header).stream().map(Fault::toString).toList();
  }

  private static void one(String expected, List<String> found) {
    assertEquals(List.of(expected), found);
  }

  @Test
  void reservations() {
    one(
        "job_state: job 43 is in reservation number 7, which does not exist",
        with(43, job -> job.reservationId(7)));
    one(
        "job_state: job 43 is in reservation maintenance, but by number in 2",
        with(43, job -> job.reservationId(2)));
    one(
        "job_state: job 43 is in reservation spring, which does not exist",
        with(43, job -> job.reservation("maintenance,spring")));
  }

  @Test
  void accounting() {
    one(
        "job_state: job 43 refers to association 70, which does not exist",
        with(43, job -> job.associationId(70)));
    one(
        "job_state: job 43 has account physics, but its association 5 has chemistry",
        with(43, job -> job.associationId(5)));
    one("job_state: job 43 refers to QOS 9, which does not exist", with(43, job -> job.qosId(9)));
  }

  /** What slurmctld 22.05 saved of accounting on a cluster that has none. */
  @Test
  void noAccounting() {
    byte[] saved = HexFormat.of().parseHex("2600000000006b254b53057c0000000000000000");
    StateSource source =
        new StateSource() {
          @Override
          public Optional<InputStream> open(String path) {
            return path.equals("assoc_mgr_state")
                ? Optional.of(new ByteArrayInputStream(saved))
                : Optional.empty();
          }

          @Override
          public Set<String> paths() {
            return Set.of("assoc_mgr_state");
          }
        };
    StateDirectory state = StateDirectory.open(source).orElseThrow();
    one(
        "last_tres: holds no TRES, but assoc_mgr_state has accounting data",
        found(state, JobStateHeader.DEFAULT, List.of()));
  }

  @Test
  void heterogeneousJobs() {
    one(
        "job_state: job 9 leads job 10, which is no component of it",
        with(10, job -> job.hetJobId(JobId.of(0)).hetJobIdSet(null)));
    one(
        "job_state: job 10 names other components than those of its leader 9",
        with(10, job -> job.hetJobIdSet("9-11")));
    assertTrue(
        with(10, job -> job.hetJobId(JobId.of(30)))
            .contains("job_state: job 30 leads a heterogeneous job, and does not exist"));
  }

  /** A handback writes no files for the other components of a job that Baton accepted. */
  @Test
  void onlyTheLeaderOfAHeterogeneousJobNeedsFiles() {
    assertEquals(List.of(), withoutFilesOf(10));
    assertTrue(withoutFilesOf(9).contains("hash.9/job.9/script: is missing, and job 9 needs it"));
  }

  private static List<String> withoutFilesOf(long id) {
    StateDirectory state = StateDirectory.open(FIXTURE).orElseThrow();
    Set<String> paths = new HashSet<>(state.paths());
    assertTrue(paths.removeIf(path -> path.contains("/job." + id + "/")));
    ConsistencyCheck check = new ConsistencyCheck(StateFiles.read(state), state.release(), paths);
    JobStateHeader header = state.scan(StateFormats.JOBS, check::accept).header().orElseThrow();
    return check.end(header).stream().map(Fault::toString).toList();
  }

  @Test
  void arrays() {
    one(
        "job_state: job 8 stands for task 7, which has a record of its own",
        with(17, job -> job.arrayTaskId(7)));
    one("job_state: job 17 duplicates array task 4", with(17, job -> job.arrayTaskId(4)));
    assertTrue(
        with(17, job -> job.arrayJobId(JobId.of(30)))
            .contains("job_state: job 30 is an array that has tasks, and no record of its own"));
  }

  @Test
  void onlyAJobWithAScriptMustHoldItsBatchHost() {
    String lost = "job_state: job 5 has its script on node n3, which it does not hold";
    assertTrue(with(5, job -> job.batchHost("n3").batchFlag(1)).contains(lost));
    assertFalse(with(5, job -> job.batchHost("n3").batchFlag(0)).contains(lost));
    assertFalse(
        with(5, job -> job.batchHost("n3").batchFlag(1).hetJobId(JobId.of(4))).contains(lost));
  }

  @Test
  void coresThatWereOnlySelectedForAJobAreNoContradiction() {
    List<SavedJob> jobs =
        StateDirectory.open(FIXTURE).orElseThrow().read(StateFormats.JOBS).records();
    SavedJob runs = jobs.stream().filter(job -> job.jobId().value() == 5).findAny().orElseThrow();
    assertEquals(List.of(), with(43, job -> job.resources(runs.resources())));
    assertTrue(
        with(5, job -> job.nodes(null))
            .contains("job_state: job 5 holds resources of node n1, which it does not hold"));
  }

  @Test
  void stepsInsideTheirJobs() {
    one("job_state: job 6 has step 1, and the next is 0", with(6, job -> job.nextStepId(0)));
    assertTrue(
        with(5, job -> job.nodes("n2"))
            .contains("job_state: job 5 has step 0 on node n1, which it does not hold"));
  }

  @Test
  void onlyStepsThatWaitShareAnId() {
    one("job_state: job 6 has step 0 twice", with(6, job -> twice(job, 0)));
    assertEquals(List.of(), with(6, job -> twice(job, StepId.PENDING.value())));
  }

  private static SavedJob.Builder twice(SavedJob.Builder job, long id) {
    SavedStep step = job.steps().get(0).toBuilder().stepId(id).build();
    return job.steps(List.of(step, step));
  }

  @Test
  void theCounterOfIds() {
    StateDirectory state = StateDirectory.open(FIXTURE).orElseThrow();
    StateFile<JobStateHeader, SavedJob> file = state.read(StateFormats.JOBS);
    JobStateHeader low = file.header().orElseThrow().toBuilder().nextJobId(JobId.of(45)).build();
    one(
        "job_state: job 45 is not below the next id, which is 45",
        found(state, low, file.records()));
    List<SavedJob> begunAgain =
        file.records().stream()
            .map(job ->
                job.jobId().value() < 45
                    ? job
                    : job.toBuilder()
                        .details(job.details().toBuilder().submitTime(1_000_000).build())
                        .build())
            .toList();
    assertEquals(List.of(), found(state, low, begunAgain));
  }

  @Test
  void theNameAndTheNumberOfTheCluster() {
    for (String text : List.of("state2411", "state2411|371", "state241|3718")) {
      byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
      StateDirectory state = StateDirectory.open(FIXTURE.with("clustername", bytes)).orElseThrow();
      StateFile<JobStateHeader, SavedJob> file = state.read(StateFormats.JOBS);
      List<String> found = found(state, file.header().orElseThrow(), file.records());
      assertEquals(1, found.size(), found::toString);
      assertTrue(found.get(0).startsWith("clustername: "), found::toString);
    }
  }
}
