package baton.shadow.preflight;

import baton.controller.conf.SlurmConf;
import baton.importer.JobReview;
import baton.protocol.state.SavedJob;
import java.io.IOException;
import java.util.StringJoiner;

/** Refuses a takeover if jobs need features that Baton lacks. */
public final class UnsupportedJobs implements JobReview {
  private final JobNeeds needs;

  public UnsupportedJobs(SlurmConf conf) {
    needs = new JobNeeds(conf);
  }

  @Override
  public void see(SavedJob job) {
    needs.accept(job);
  }

  @Override
  public void end() throws IOException {
    if (needs.obstacles().isEmpty()) {
      return;
    }
    StringJoiner all = new StringJoiner("\n");
    for (Finding one : needs.obstacles()) {
      all.add(one.found() + "\n  " + one.otherwise() + "\n  -> " + one.remedy());
    }
    throw new IOException(all + "\nUse --without-lost to continue anyway.");
  }
}
