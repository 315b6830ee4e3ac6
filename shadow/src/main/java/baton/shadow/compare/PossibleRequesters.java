package baton.shadow.compare;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.auth.Caller;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Who may have asked. Only the credential says it, and that can be decoded once, by slurmctld. So
 * the asker is guessed from the job that an exchange is about.
 */
final class PossibleRequesters {
  /** A user that no cluster has: he may see and do what everybody may. */
  static final Uid ANYBODY_ID = Uid.of(0xfffffff0L);

  private static final Caller ANYBODY = caller(ANYBODY_ID, Gid.of(ANYBODY_ID.value()));
  private static final Caller ROOT = caller(Uid.ROOT, Gid.of(0));

  /** Stands in submissions of newer clients, which leave it to their credential who they are. */
  private static final long NOBODY = 99;

  private static final int LONGEST_ID = 9;
  private static final String USER = "USER=";
  private static final String LOCALHOST = "localhost";
  static final Set<MessageType> SUBMISSIONS =
      EnumSet.of(
          MessageType.REQUEST_HET_JOB_ALLOCATION,
          MessageType.REQUEST_JOB_WILL_RUN,
          MessageType.REQUEST_RESOURCE_ALLOCATION,
          MessageType.REQUEST_SUBMIT_BATCH_HET_JOB,
          MessageType.REQUEST_SUBMIT_BATCH_JOB);

  private final ObservedRpc exchange;
  private final List<ClusterState> states;

  private PossibleRequesters(ObservedRpc exchange, List<ClusterState> states) {
    this.exchange = exchange;
    this.states = states;
  }

  /** The likeliest first. None for a submission whose user is unknown: it cannot be judged. */
  static List<Caller> of(ObservedRpc exchange, List<ClusterState> states) {
    if (exchange.origin() == ObservedRpc.Origin.SHADOW) {
      return List.of(ROOT);
    }
    PossibleRequesters askers = new PossibleRequesters(exchange, states);
    return SUBMISSIONS.contains(exchange.type())
        ? askers.submitter().stream().toList()
        : Stream.concat(Stream.of(ROOT, ANYBODY), askers.owner().stream()).toList();
  }

  private static Caller caller(Uid user, Gid group) {
    return new Caller(user, group, Optional.empty());
  }

  /**
   * The host that a job was submitted from, which AllocNodes goes by: as slurmctld named it if it
   * took the job, else as the client names itself.
   */
  static String host(ObservedRpc exchange, List<ClusterState> states) {
    if (!(firstJob(exchange) instanceof JobDescription job)) {
      return LOCALHOST;
    }
    return new PossibleRequesters(exchange, states)
        .saved(jobOf(exchange.answer()))
        .map(one -> one.request().submitHost())
        .orElse(Objects.requireNonNullElse(job.allocNode(), LOCALHOST));
  }

  private static Object firstJob(ObservedRpc exchange) {
    return exchange.question() instanceof JobDescriptionList list && !list.jobs().isEmpty()
        ? list.jobs().get(0)
        : exchange.question();
  }

  private Optional<Caller> submitter() {
    if (!(firstJob(exchange) instanceof JobDescription job)) {
      return Optional.empty();
    }
    if (job.userId().value() != NoVal.NO_VAL && job.userId().value() != NOBODY) {
      // root's sbatch --uid without --gid leaves the group to the credential
      boolean hasGroup = job.groupId().value() != NoVal.NO_VAL && job.groupId().value() != NOBODY;
      return Optional.of(caller(job.userId(), hasGroup ? job.groupId() : ROOT.gid()));
    }
    return ownerOf(jobOf(exchange.answer())).or(() -> byEnvironment(job));
  }

  /** A job that was refused has no owner in any state. */
  private Optional<Caller> byEnvironment(JobDescription job) {
    return Stream.ofNullable(job.environment())
        .flatMap(List::stream)
        .filter(variable -> variable != null && variable.startsWith(USER))
        .findFirst()
        .flatMap(variable -> byName(variable.substring(USER.length())));
  }

  /** Only another job of his tells the user's group, which AllowGroups goes by. */
  private Optional<Caller> byName(String name) {
    return states.getLast().jobs().values().stream()
        .filter(job -> name.equals(job.request().userName()))
        .findFirst()
        .map(PossibleRequesters::ownerOf);
  }

  /** Of the job that is asked about, or of the first that PrivateData has let through. */
  private Optional<Caller> owner() {
    return exchange.answer() instanceof JobInfoResponse shown && !shown.jobs().isEmpty()
        ? ownerOf(shown.jobs().get(0).jobId())
        : ownerOf(jobOf(exchange.question())).or(() -> ownerOf(firstListed()));
  }

  private JobId firstListed() {
    for (String field : List.of("steps", "jobs")) {
      if (RecordFields.isRecord(exchange.answer())
          && RecordFields.value(exchange.answer(), field) instanceof List<?> list
          && !list.isEmpty()) {
        return jobOf(list.get(0));
      }
    }
    return null;
  }

  /** The job that a message names, in any of its ways; null for none. */
  static JobId jobOf(Object message) {
    if (!RecordFields.isRecord(message)) {
      return null;
    }
    if (RecordFields.value(message, "jobIdString") instanceof String text) {
      String digits = text.replaceFirst("(?s)[^0-9].*", "");
      return digits.isEmpty() || digits.length() > LONGEST_ID
          ? null
          : JobId.of(Long.parseLong(digits));
    }
    if (RecordFields.value(message, "stepId") instanceof StepId step) {
      return step.jobId();
    }
    return RecordFields.value(message, "jobId") instanceof JobId id ? id : null;
  }

  private Optional<Caller> ownerOf(JobId id) {
    return saved(id).map(PossibleRequesters::ownerOf);
  }

  private Optional<Job> saved(JobId id) {
    return id == null
        ? Optional.empty()
        : states.stream().flatMap(state -> state.jobs().get(id).stream()).findFirst();
  }

  private static Caller ownerOf(Job job) {
    return caller(job.request().userId(), job.request().groupId());
  }
}
