package baton.controller.forecast;

import baton.controller.command.JobChanges;
import baton.controller.forecast.Suggestion.Kind;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.limit.QosOrder;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes to try for a job, the mildest of each kind first. They are guesses: the state machine
 * decides which are allowed, and the scheduler which help.
 */
final class Candidates {
  /** What is offered to a job without a time limit, in minutes: a week, a day, an hour. */
  private static final List<Long> USUAL_LIMITS = List.of(10_080L, 1_440L, 60L);

  private static final Duration YEAR = Duration.ofDays(365);

  private final ClusterState state;
  private final Job job;
  private final Predicate<Partition> visible;

  Candidates(ClusterState state, Job job, Predicate<Partition> visible) {
    this.state = state;
    this.job = job;
    this.visible = visible;
  }

  List<Candidate> of(Kind kind) {
    // one update cannot resize or move the components of a heterogeneous job
    boolean mayReshape = !Dependencies.isHeldOrHopeless(job) && !HetGroups.isComponent(job);
    return switch (kind) {
      case RELEASE -> release();
      case DROP_DEAD_DEPENDENCY -> livingDependencies();
      case SHORTER_TIME_LIMIT -> mayReshape ? timeLimits() : List.of();
      case FEWER_NODES -> mayReshape ? nodeCounts() : List.of();
      case OTHER_PARTITION -> mayReshape ? partitions() : List.of();
      case OTHER_QOS -> mayReshape ? qos() : List.of();
    };
  }

  private List<Candidate> release() {
    JobChanges changes = JobChanges.builder().priority(NoVal.INFINITE).build();
    return job.priority() == 0 && !DoubtfulHolds.isOn(job)
        ? List.of(new Candidate(Kind.RELEASE, "", changes))
        : List.of();
  }

  private List<Candidate> livingDependencies() {
    DependencyExpression expression = DependencyExpression.of(job.request().dependency());
    if (!expression.isHopeless()) {
      return List.of();
    }
    String rest =
        expression.terms().stream()
            .filter(term -> !term.failed())
            .map(DependencyTerm::text)
            .map(text -> text.substring(0, text.indexOf('(')))
            .collect(Collectors.joining(","));
    JobChanges changes = JobChanges.builder().dependency(rest).build();
    return List.of(new Candidate(Kind.DROP_DEAD_DEPENDENCY, rest, changes));
  }

  /**
   * Fractions, and no search for the longest limit that fits a gap: that gap would be too short by
   * the time the command is typed.
   */
  private List<Candidate> timeLimits() {
    List<Partition> own = JobQueue.byTier(state, job);
    if (own.isEmpty()) {
      return List.of();
    }
    Duration time =
        job.timeLimitMinutes() == NoVal.NO_VAL
            ? RequestShape.time(job, own.get(0))
            : Duration.ofMinutes(job.timeLimitMinutes());
    long minutes = time.toMinutes();
    List<Long> limits =
        new ArrayList<>(
            time.compareTo(YEAR) >= 0
                ? USUAL_LIMITS
                : List.of(minutes * 3 / 4, minutes / 2, minutes / 4, minutes / 8));
    own.stream().filter(visible).forEach(partition -> limits.add(partition.maxTimeMinutes()));
    own.stream()
        .filter(visible)
        .flatMap(partition -> QosOrder.of(state, partition.name(), job.qosId()).stream())
        .forEach(qos -> limits.add(qos.maxWallMinutesPerJob()));
    state
        .accounting()
        .qos()
        .get(job.qosId())
        .ifPresent(qos -> limits.add(qos.maxWallMinutesPerJob()));
    state
        .accounting()
        .associations()
        .get(job.associationId())
        .ifPresent(association -> limits.add(association.maxWallMinutesPerJob()));
    return below(minutes, limits)
        .map(limit ->
            new Candidate(
                Kind.SHORTER_TIME_LIMIT,
                LimitText.of(limit),
                JobChanges.builder().timeLimitMinutes(limit).build()))
        .toList();
  }

  private List<Candidate> nodeCounts() {
    long nodes = job.request().minNodes();
    List<Long> counts = new ArrayList<>(List.of(nodes - 1, nodes * 3 / 4, nodes / 2, nodes / 4));
    JobQueue.byTier(state, job).stream()
        .filter(visible)
        .forEach(partition -> counts.add(partition.maxNodes()));
    return below(nodes, counts)
        .map(count ->
            new Candidate(
                Kind.FEWER_NODES,
                String.valueOf(count),
                JobChanges.builder().minNodes(count).maxNodes(count).build()))
        .toList();
  }

  private List<Candidate> partitions() {
    return state.partitions().values().stream()
        .filter(visible)
        .filter(partition -> !job.request().partitions().contains(partition.name()))
        .map(partition -> partition.name().value())
        .sorted()
        .map(name ->
            new Candidate(
                Kind.OTHER_PARTITION, name, JobChanges.builder().partitions(name).build()))
        .toList();
  }

  /** Those of the association alone, though an operator could give the job any. */
  private List<Candidate> qos() {
    return state.accounting().associations().get(job.associationId()).stream()
        .flatMap(association -> association.qos().stream())
        .filter(id -> !id.equals(job.qosId()))
        .flatMap(id -> state.accounting().qos().get(id).stream())
        .map(Qos::name)
        .map(name -> new Candidate(Kind.OTHER_QOS, name, JobChanges.builder().qos(name).build()))
        .toList();
  }

  private static Stream<Long> below(long current, List<Long> values) {
    return values.stream()
        .filter(value -> value > 0 && value < current && value < NoVal.NO_VAL)
        .distinct()
        .sorted(Comparator.reverseOrder());
  }
}
