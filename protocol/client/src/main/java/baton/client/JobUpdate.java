package baton.client;

import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import java.time.Duration;

/** Changes to a job, for {@link Slurm#update}. What is not set stays as it is. Immutable. */
public final class JobUpdate {
  /** Keeps the job from starting, as {@code scontrol hold} does. */
  public static final JobUpdate HOLD =
      new JobUpdate(JobDescription.builder().priority(0).allocSid(0).build());

  /** Ends a hold, as {@code scontrol release} does. */
  public static final JobUpdate RELEASE =
      new JobUpdate(JobDescription.builder().priority(NoVal.INFINITE).build());

  private final JobDescription changes;

  private JobUpdate(JobDescription changes) {
    this.changes = changes;
  }

  /** {@return a builder without any change} */
  public static Builder builder() {
    return new Builder();
  }

  JobDescription changes() {
    return changes;
  }

  /** Collects changes. Not for use by several threads. */
  public static final class Builder {
    private final JobDescription.Builder changes = JobDescription.builder();

    private Builder() {}

    /**
     * Changes the name.
     *
     * @param name any text
     * @return this builder
     */
    public Builder name(String name) {
      changes.jobName(ScriptText.withoutNul(name));
      return this;
    }

    /**
     * Changes the comment.
     *
     * @param text any text
     * @return this builder
     */
    public Builder comment(String text) {
      changes.comment(ScriptText.withoutNul(text));
      return this;
    }

    /**
     * Changes a pending job's partition.
     *
     * @param name one, or several with commas
     * @return this builder
     */
    public Builder partition(String name) {
      changes.partition(ScriptText.withoutNul(name));
      return this;
    }

    /**
     * Changes a pending job's account.
     *
     * @param name the account
     * @return this builder
     */
    public Builder account(String name) {
      changes.account(ScriptText.withoutNul(name));
      return this;
    }

    /**
     * Changes a pending job's QOS.
     *
     * @param name the QOS
     * @return this builder
     */
    public Builder qos(String name) {
      changes.qos(ScriptText.withoutNul(name));
      return this;
    }

    /**
     * Changes what a pending job waits for.
     *
     * @param expression such as {@code afterok:7}; empty for nothing
     * @return this builder
     */
    public Builder dependency(String expression) {
      changes.dependency(ScriptText.withoutNul(expression));
      return this;
    }

    /**
     * Changes the time limit. Only an operator may raise it.
     *
     * @param limit positive; rounded up to minutes
     * @return this builder
     */
    public Builder timeLimit(Duration limit) {
      changes.timeLimit(OptionValues.minutes(limit));
      return this;
    }

    /** {@return the update} */
    public JobUpdate build() {
      return new JobUpdate(changes.build());
    }
  }
}
