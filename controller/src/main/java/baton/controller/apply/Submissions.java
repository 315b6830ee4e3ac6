package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.submission.Crontabs;
import baton.controller.apply.submission.HetJobs;
import baton.controller.apply.submission.Submission;
import baton.controller.apply.submission.Submitter;
import baton.controller.apply.update.PbsJobs;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;

/**
 * The commands that make jobs. Each new record passes job_submit/pbs, which updates other jobs and
 * so cannot be a part of {@link Submission}.
 */
final class Submissions {
  private static final Submitter JOB = PbsJobs.around(Submission::submit);
  private static final Submitter COMPONENT = PbsJobs.around(Submission::component);

  private Submissions() {}

  static Reply job(Change change, SubmitJob command) {
    return JOB.submit(change, command);
  }

  static Reply hetJob(Change change, SubmitHetJob command) {
    return HetJobs.submit(change, command, COMPONENT);
  }

  static Reply crontab(Change change, UpdateCrontab command) {
    return Crontabs.update(change, command, JOB);
  }
}
