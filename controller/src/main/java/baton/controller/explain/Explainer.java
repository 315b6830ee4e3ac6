package baton.controller.explain;

import baton.controller.forecast.Certainty;
import baton.controller.forecast.Forecast;
import baton.controller.forecast.Prospects;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.PartitionName;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.jobcomp.ReasonText;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Explains one job. A pure function of the state and of who asks when; any thread may call it. */
public final class Explainer {
  /** Reasons that can come from what a plan has given to jobs in front, which no state shows. */
  private static final Set<JobReason> FROM_PLANS =
      EnumSet.of(
          JobReason.PRIORITY, JobReason.RESOURCES, JobReason.LICENSES, JobReason.MAX_POWERED_NODES);

  /** Forecasts in which the job starts although nobody acts and no node returns. */
  private static final Set<Certainty> STARTS =
      EnumSet.of(
          Certainty.NEXT_CYCLE, Certainty.IF_LIMITS_ARE_USED, Certainty.DEPENDS_ON_UNLIMITED_JOB);

  private final Inquiry inquiry;
  private final Job job;
  private final Certainty foreseen;

  private Explainer(Inquiry inquiry, Job job, Certainty foreseen) {
    this.inquiry = inquiry;
    this.job = job;
    this.foreseen = foreseen;
  }

  /**
   * The explanation without a forecast.
   *
   * @param userName the requester's login name, which private reservations go by; null if unknown
   */
  public static Explanation of(ClusterState state, Requester requester, String userName, Job job) {
    Explainer explainer =
        new Explainer(new Inquiry(state, requester, userName), job, Certainty.UNKNOWN);
    return JobLifecycle.isPending(job)
        ? explainer.waiting()
        : explainer.answer(Outcome.of(explainer.inquiry, job), null, List.of(), List.of());
  }

  /**
   * The explanation of a pending job with its forecast. The conditions are judged one at a time,
   * and the forecast has played them together. So it decides where they disagree.
   */
  public static Explanation of(
      ClusterState state, Requester requester, String userName, Job job, Prospects prospects) {
    Inquiry inquiry = new Inquiry(state, requester, userName);
    Forecast forecast = prospects.forecast();
    return new Explainer(inquiry, job, forecast.certainty())
        .waiting()
        .with(
            ForecastWords.of(forecast, state, inquiry.visibility, inquiry.now),
            prospects.suggestions().stream().map(ForecastWords::of).toList());
  }

  /** Whether waiting helps a pending job. It is the same whoever asks. */
  public static Outlook outlook(ClusterState state, Job job, Instant now) {
    return of(state, root(state, now), null, job).waitingHelps();
  }

  /**
   * Whether {@link #outlook} is yes, for one record alone. It costs less in a long queue, and does
   * not judge awaited jobs, which no change of this one would free.
   */
  public static boolean waitingHelps(ClusterState state, Job job, Instant now) {
    Inquiry inquiry = Inquiry.withoutAwaited(state, root(state, now));
    return Obstacles.outlookOf(inquiry, job) == Outlook.YES;
  }

  private static Requester root(ClusterState state, Instant now) {
    return new Requester(Uid.ROOT, Gid.of(0), true, EmulatedRelease.of(state.config()), 0, now);
  }

  private Explanation waiting() {
    List<Job> parts =
        HetGroups.isComponent(job) ? HetGroups.withOthers(inquiry.state, job) : List.of(job);
    List<Condition> conditions = new ArrayList<>();
    List<Explanation.Place> places = new ArrayList<>();
    Outlook outlook = Outlook.YES;
    PartitionName ready = null;
    for (Job part : parts) {
      Obstacles obstacles = Obstacles.of(inquiry, part);
      for (Condition one : obstacles.conditions()) {
        conditions.add((parts.size() > 1 ? one.of(Words.id(part)) : one).addressedTo(part));
      }
      places.addAll(obstacles.places());
      outlook = outlook.and(obstacles.outlook());
      ready = parts.size() == 1 ? obstacles.ready() : null;
    }
    if (parts.size() > 1 && outlook != Outlook.NEVER) {
      Optional<Condition> together =
          JointNodes.of(inquiry, parts).or(() -> JointLimits.of(inquiry, parts));
      together.ifPresent(one -> conditions.add(one.addressedTo(job)));
      outlook = together.map(Condition::waitingHelps).orElse(Outlook.YES).and(outlook);
    }
    if (outlook == Outlook.YES && foreseen == Certainty.NO_START) {
      outlook = Outlook.WHEN_OTHERS_ACT;
      conditions.add(noStart(conditions));
      places.clear();
      ready = null;
    } else if (outlook.needsSomebody() && STARTS.contains(foreseen)) {
      outlook = Outlook.YES;
      conditions.replaceAll(one -> one.partition() == null ? passing(one) : one);
    }
    boolean wasHeldUp = FROM_PLANS.contains(job.reason()) || job.reason().limit() != null;
    if (wasHeldUp
        && (conditions.isEmpty() || ready != null)
        && conditions.stream().noneMatch(this::hasShownReason)) {
      conditions.add(
          Inquiry.condition(job.reason())
              .with(Outlook.YES)
              .addressedTo(job)
              .with(List.of("The scheduler found this in its last cycle. It may no longer hold.")));
    }
    // its turn would not start a job that lacks a license or is at a limit, whatever squeue shows
    boolean needsMoreThanNodes =
        conditions.stream()
            .anyMatch(one ->
                one.partition() == null
                    && !one.is(JobReason.PRIORITY)
                    && !one.is(JobReason.RESOURCES));
    conditions.sort(
        Comparator.comparing(Condition::waitingHelps)
            .reversed()
            .thenComparing(one -> needsMoreThanNodes && one.is(JobReason.PRIORITY))
            .thenComparing(one -> !hasShownReason(one)));
    return answer(
        summary(outlook, conditions, wasHeldUp ? null : ready), outlook, conditions, places);
  }

  private static Condition passing(Condition one) {
    return one.waitingHelps() == Outlook.YES ? one : one.with(Outlook.YES).with(Advice.WAIT);
  }

  private Condition noStart(List<Condition> others) {
    boolean awaitsJobs = others.stream().anyMatch(one -> one.is(JobReason.DEPENDENCY));
    return Inquiry.condition(
            job.reason() == JobReason.NONE ? JobReason.RESOURCES : job.reason(),
            "The scheduler does not start the job even if all running jobs end now.")
        .with(Outlook.WHEN_OTHERS_ACT)
        .with(awaitsJobs ? Advice.CHECK_DEPENDENCIES : Advice.CHANGE_REQUEST)
        .addressedTo(job);
  }

  private boolean hasShownReason(Condition condition) {
    return condition.is(job.reason());
  }

  private String summary(Outlook outlook, List<Condition> conditions, PartitionName ready) {
    String subject =
        JobArrays.isUnsplit(job)
            ? "Array "
                + job.id()
                + " ("
                + Words.count(JobArrays.jobCount(job), "waiting task")
                + ")"
            : "Job " + Words.id(job);
    if (conditions.isEmpty()) {
      return subject + " is ready: nothing holds it, and the scheduler takes it next.";
    }
    if (ready != null) {
      return subject + " is ready in partition " + ready.value() + ": the scheduler takes it next.";
    }
    // a partition with a worse outlook than the job's is beside the point
    Set<String> worse =
        conditions.stream()
            .filter(one -> one.partition() != null && one.waitingHelps().compareTo(outlook) > 0)
            .map(Condition::partition)
            .collect(Collectors.toSet());
    Condition main =
        conditions.stream()
            .filter(one -> one.waitingHelps() == outlook)
            .min(Comparator.comparing(one -> worse.contains(one.partition())))
            .orElse(conditions.get(0));
    String verdict =
        switch (outlook) {
          case YES -> "waits";
          case AS_USAGE_DECAYS -> "waits until recorded usage decays or is reset";
          case WHEN_OTHERS_ACT -> "waits until somebody acts";
          case NEVER -> "will not start as it is";
        };
    String cause =
        main.text().startsWith("QOS")
            ? main.text()
            : Character.toLowerCase(main.text().charAt(0)) + main.text().substring(1);
    int end = cause.indexOf(". ");
    String others = conditions.size() == 1 ? "" : " (1 of " + conditions.size() + " conditions)";
    boolean isTooLate =
        conditions.stream().anyMatch(one -> one.reason().equals(ReasonText.of(JobReason.DEADLINE)));
    return "%s %s: %s%s.%s"
        .formatted(
            subject,
            verdict,
            cause.substring(0, end < 0 ? cause.length() - 1 : end),
            others,
            isTooLate ? "" : timeLeft());
  }

  /** Other jobs may end early, so nobody can tell whether this time is enough. */
  private String timeLeft() {
    return StartDeadline.latestStart(job)
        .map(latest -> Duration.between(inquiry.now, latest))
        .map(left -> " To meet its deadline, it must start within " + Words.span(left) + ".")
        .orElse("");
  }

  private Explanation answer(
      String summary, Outlook outlook, List<Condition> conditions, List<Explanation.Place> places) {
    return new Explanation(
        Words.id(job),
        job.request().name(),
        JobWords.user(job),
        JobWords.state(job),
        ReasonText.shownFor(job),
        summary,
        outlook,
        List.copyOf(conditions),
        List.copyOf(places),
        null,
        List.of(),
        inquiry.now.getEpochSecond());
  }
}
