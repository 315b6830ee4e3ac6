package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.TaskDistribution;
import baton.importer.Fixture;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** No record keeps a cluster from going back: it goes without what cannot be written of it. */
class OddRecordsTest {
  private static final NodeName GONE = NodeName.of("gone");

  @TempDir Path directory;

  private List<String> export(String release, ClusterState state) throws IOException {
    return StateExporter.export(
            state,
            Fixture.of(release),
            ImportedFixture.contents(release),
            Release.ofLabel(release).orElseThrow(),
            new WrittenScripts(),
            directory)
        .stream()
        .map(Fault::toString)
        .toList();
  }

  private Map<JobId, SavedJob> jobs() {
    return StateDirectory.open(StateSource.of(directory))
        .orElseThrow()
        .read(StateFormats.JOBS)
        .records()
        .stream()
        .collect(Collectors.toMap(SavedJob::jobId, Function.identity()));
  }

  private String aside() throws IOException {
    return Files.readString(directory.resolve("set-aside.txt"));
  }

  /** As slurmctld would not have taken it, and no release has room for it. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aValueThatTheReleaseCannotSayIsLeftOut(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job job = fixture.job("script");
    JobRequest odd = job.request().toBuilder().cpusPerTask(70_000).name("odd").build();
    List<String> told = export(release, fixture.state().with(job.toBuilder().request(odd).build()));
    assertTrue(
        told.contains(
            "job_state: job "
                + job.id()
                + " goes back without originalCpusPerTask: 70000 does not fit 0 to 65535"),
        told::toString);
    assertEquals(fixture.jobs().records().size(), jobs().size());
    assertEquals("odd", jobs().get(job.id()).name());
    assertTrue(aside().contains("name=odd"));
  }

  /** slurmctld takes the state for damaged where the list and the counts disagree. */
  @ParameterizedTest
  @CsvSource({
    "22.05, n1, 2, 2, true",
    "23.11, n1, 2, 2, false",
    "24.11, 'n1,n1,n2', 2, 3, true",
    "24.11, 'n1,n2', 2, 3, true",
    "26.05, 'n1,n1,n2', 2, 3, true",
    "26.05, 'n1,n2', 2, 3, false",
    "26.05, , 2, 2, false"
  })
  void anArbitraryDistributionGoesBackWhereSlurmctldLoadsIt(
      String release, String list, int nodes, int tasks, boolean kept) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job job = fixture.job("held");
    JobRequest asked =
        job.request().toBuilder()
            .taskDistribution(TaskDistribution.ARBITRARY)
            .requiredNodes(list)
            .minNodes(nodes)
            .taskCount(tasks)
            .build();
    List<String> told =
        export(release, fixture.state().with(job.toBuilder().request(asked).build()));
    assertEquals(
        kept ? TaskDistribution.ARBITRARY : TaskDistribution.BLOCK,
        jobs().get(job.id()).details().taskDistribution());
    assertEquals(list, jobs().get(job.id()).details().requiredNodes());
    assertEquals(!kept, told.toString().contains("goes back without its distribution"));
  }

  /** It would run once more when the delay of a requeued job is over. */
  @Test
  void aJobOfACrontabThatHasJustEndedGoesBackWithItsNextTime() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job job = fixture.job("held");
    CronSchedule newYear =
        CronSchedule.builder().minutes(1).hours(1).daysOfMonth(2).months(2).stars(1 << 5).build();
    JobRequest asked = job.request().toBuilder().cron(List.of(newYear)).build();
    export("24.11", fixture.state().with(job.toBuilder().request(asked).cronDue(true).build()));
    ZonedDateTime begin =
        Instant.ofEpochSecond(jobs().get(job.id()).details().beginTime())
            .atZone(ZoneId.systemDefault());
    int year = job.submitTime().atZone(ZoneId.systemDefault()).getYear() + 1;
    assertEquals(LocalDateTime.of(year, 1, 1, 0, 0), begin.toLocalDateTime());
  }

  /** A restore or a takeover has found that the time after its submission was served. */
  @Test
  void aJobOfACrontabDoesNotGoBackWithATimeThatHasPassed() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job job = fixture.job("held");
    CronSchedule eachMinute = CronSchedule.builder().stars(0b111110).build();
    JobRequest asked = job.request().toBuilder().cron(List.of(eachMinute)).build();
    Instant now = job.submitTime().plusSeconds(86_400);
    ClusterState state = fixture.state().with(job.toBuilder().request(asked).cronDue(true).build());
    export("24.11", state.with(state.facts().toBuilder().now(now).build()));
    assertEquals(now.getEpochSecond() / 60 * 60 + 60, jobs().get(job.id()).details().beginTime());
  }

  /** Words that nobody can read: whoever tries throws. */
  private static Job odd(Job job, int priority) {
    JobRequest odd = job.request().toBuilder().dependency("afterok:what").build();
    return job.toBuilder().request(odd).priority(priority).build();
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aPartThatThrowsIsLeftOut(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job known = odd(fixture.job("two"), 77);
    Job made = odd(fixture.job("two"), 78).toBuilder().id(JobId.of(5000)).build();
    List<String> told = export(release, fixture.state().with(known).with(made));
    for (Job job : List.of(known, made)) {
      String line = "job_state: job " + job.id() + " goes back without its dependency: ";
      assertTrue(told.stream().anyMatch(one -> one.startsWith(line)), told::toString);
      SavedJob saved = jobs().get(job.id());
      assertEquals(job.priority(), saved.priority());
      assertEquals(fixture.saved(known).resources().cpus(), saved.resources().cpus());
    }
    assertEquals(fixture.jobs().records().size() + 1, jobs().size());
    assertTrue(aside().contains("\tat baton."));
  }

  @Test
  void aReservationGoesBackWithTheNodesThatThereAre() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    ClusterState state = fixture.state();
    Reservation odd =
        Reservation.builder()
            .name(ReservationName.of("odd"))
            .id(99)
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(60))
            .nodes(List.of(NodeName.of("n1"), GONE))
            .cores(
                List.of(
                    ReservedCores.builder().node(GONE).cores(BitString.ofIndices(4, 1)).build()))
            .build();
    List<String> told =
        export(
            "24.11",
            state.toBuilder().reservations(state.reservations().with(odd.name(), odd)).build());
    assertTrue(told.toString().contains("reservation odd goes back without "), told::toString);
    List<SavedReservation> saved =
        StateDirectory.open(StateSource.of(directory))
            .orElseThrow()
            .read(StateFormats.RESERVATIONS)
            .records();
    assertEquals("n1", saved.getLast().nodeList());
  }

  @Test
  void nothingIsSetAsideWhereAllIsWhole() throws IOException {
    assertEquals(List.of(), export("24.11", ImportedFixture.of("24.11").state()));
    assertFalse(Files.exists(directory.resolve("set-aside.txt")));
  }
}
