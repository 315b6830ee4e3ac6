package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;

/** Accepts or refuses one job record: a job, a component or an entry of a crontab. */
@FunctionalInterface
public interface Submitter {
  Reply submit(Change change, SubmitJob command);
}
