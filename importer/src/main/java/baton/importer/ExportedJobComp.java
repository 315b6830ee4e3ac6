package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.JobCompRecord;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.jobcomp.JobCompDocument;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import baton.importer.state.ElasticsearchState;
import baton.importer.write.StateWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Gives slurmctld the job completion records that wait, as far as it has a file for them. */
final class ExportedJobComp {
  private ExportedJobComp() {}

  /** Returns the paths that it has written. */
  static Set<String> write(
      ClusterState state, StateExporter.Contents contents, StateWriter target, SetAside aside)
      throws IOException {
    int waiting = state.jobCompRecords().size();
    if (JobCompSettings.TYPE.in(state.config()).orElse(null) != JobCompType.ELASTICSEARCH) {
      if (waiting > 0) {
        aside.name("JobCompLoc", waiting + " job completion records have not been delivered");
      }
      return Set.of();
    }
    if (waiting == 0) {
      return Set.of();
    }
    List<String> documents = new ArrayList<>();
    for (JobCompRecord record : state.jobCompRecords().values()) {
      byte[] script = script(record, contents);
      try {
        byte[] document = JobCompDocument.of(CompletedJob.of(record, script), state.config());
        documents.add(new String(document, StandardCharsets.UTF_8));
      } catch (RuntimeException thrown) {
        aside.add(
            ElasticsearchState.FILE, "record " + record.id() + " stays behind", record, thrown);
      }
    }
    target.write(ElasticsearchState.FILE, new ElasticsearchState(documents).bytes());
    return Set.of(ElasticsearchState.FILE);
  }

  private static byte[] script(JobCompRecord record, StateExporter.Contents contents)
      throws IOException {
    try {
      return record.script() == null ? null : contents.read(record.script()).orElse(null);
    } catch (UnreadableContent lost) {
      return null; // the rest of the document is worth more
    }
  }
}
