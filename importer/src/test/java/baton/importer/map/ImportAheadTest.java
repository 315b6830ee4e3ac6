package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.ImportState;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Ownership;
import baton.controller.model.collection.SortedTable;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What went ahead of an import makes it shorter, and not another one. */
class ImportAheadTest {
  @TempDir Path directory;

  /** A cluster that stands by, and takes parts. */
  private static final class Target {
    private final ClusterState configured;
    private final List<ImportState> parts = new ArrayList<>();
    private ClusterState state;

    Target(ImportedFixture fixture) {
      configured = fixture.configured();
      state = configured;
      carryOut(ChangeOwnership.builder().time(Instant.EPOCH).ownership(Ownership.STANDBY).build());
    }

    private void carryOut(Command command) {
      Outcome outcome = StateMachine.apply(state, command);
      assertEquals(Reply.ACCEPTED, outcome.reply());
      state = outcome.next();
    }

    private StateImporter importer(StateSource source, ImportAhead before) {
      parts.clear();
      StateDirectory files = StateDirectory.open(source).orElseThrow();
      return new StateImporter(
          files,
          StateFiles.read(files),
          before,
          part -> {
            parts.add(part);
            carryOut(part.toBuilder().time(Instant.EPOCH).build());
          },
          false,
          List.of());
    }

    ImportAhead ahead(StateSource source) throws IOException {
      return importer(source, ImportAhead.none(1)).runAhead(configured);
    }

    void run(StateSource source, ImportAhead before) throws IOException {
      importer(source, before).run(configured, false);
    }

    /** Without jobs that have just begun: they come again to have their scripts looked for. */
    List<JobId> given() {
      return parts.stream()
          .flatMap(part -> part.jobs().stream())
          .filter(job -> !job.unseen())
          .map(Job::id)
          .toList();
    }
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void onlyWhatChangedSinceComesAgain(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    SortedMap<JobId, Job> jobs = new TreeMap<>();
    fixture.state().jobs().values().forEach(job -> jobs.put(job.id(), job));
    Job gone = fixture.job("held");
    Job changed = fixture.job("later");
    jobs.remove(gone.id());
    jobs.put(changed.id(), changed.toBuilder().stateDescription("changed").build());
    StateSource later = saved(release, fixture.state(), jobs);

    Target target = new Target(fixture);
    ImportAhead ahead = target.ahead(Fixture.of(release));
    assertEquals(Ownership.STANDBY, target.state.facts().ownership());
    target.run(later, ahead);
    assertEquals(List.of(changed.id()), target.given());

    Target whole = new Target(fixture);
    whole.run(later, ImportAhead.none(2));
    assertEquals(whole.state.jobs(), target.state.jobs());
    assertEquals(whole.state.steps(), target.state.steps());
    assertEquals(whole.state.nodes(), target.state.nodes());
    assertEquals(whole.state.effects(), target.state.effects());
    assertEquals(whole.state.index(), target.state.index());
    assertEquals(whole.state.facts().savedFiles(), target.state.facts().savedFiles());
  }

  private StateSource saved(String release, ClusterState state, SortedMap<JobId, Job> jobs)
      throws IOException {
    ClusterState now = state.toBuilder().jobs(SortedTable.copyOf(jobs)).build();
    return ImportedFixture.saved(release, now, directory);
  }
}
