package baton.dist.top;

import baton.controller.web.jobs.JobRow;
import java.util.Optional;

/** A change of a job. It keeps the row that the user saw, so a refresh cannot redirect it. */
record Action(Verb verb, JobRow job) {
  enum Verb {
    CANCEL("Cancel", "Cancelled"),
    HOLD("Hold", "Held"),
    RELEASE("Release", "Released");

    private final String imperative;
    private final String past;

    Verb(String imperative, String past) {
      this.imperative = imperative;
      this.past = past;
    }
  }

  String question() {
    return verb.imperative + " " + subject() + " of " + job.user() + " (" + job.name() + ")?";
  }

  /** A row does not say why a job is held, and an array's row stands for tasks of any kind. */
  Optional<String> warning() {
    return verb == Verb.RELEASE
        ? Optional.of(
            "If a restore or takeover held it, it may have run already: see its explanation.")
        : Optional.empty();
  }

  String done() {
    return verb.past + " " + subject() + ".";
  }

  private String subject() {
    if (job.tasks() != null && !job.id().contains("[")) {
      return "all tasks of array " + job.id();
    }
    // As with scancel, the first component takes the others with it.
    if (verb == Verb.CANCEL && job.id().endsWith("+0")) {
      return "all components of job " + job.id().replace("+0", "");
    }
    return (job.id().contains("[") ? "tasks " : "job ") + job.id();
  }
}
