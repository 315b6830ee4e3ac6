package baton.controller.web.events;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobSelector;
import baton.controller.rules.job.JobWords;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.Viewer;
import baton.protocol.type.JobId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a watcher has asked for. A record must match one value of each parameter that is given. */
final class EventFilter {
  private static final Set<String> STATES =
      Stream.of(
              Stream.of(JobState.values()).map(JobWords::state),
              Stream.of(JobFlag.values()).map(Enum::name),
              Stream.of(NodeState.values()).map(Enum::name),
              Stream.of(NodeFlag.values()).map(Enum::name),
              Stream.of(NodeEvent.REMOVED))
          .flatMap(names -> names)
          .collect(Collectors.toUnmodifiableSet());

  private final Map<JobId, List<JobSelector>> ids;
  private final Set<String> names;
  private final Set<String> users;
  private final Set<String> partitions;
  private final Set<String> states;
  private final boolean mine;
  private final boolean jobs;
  private final boolean nodes;
  private final boolean ended;
  private final boolean notifies;

  /**
   * Reads the query.
   *
   * @throws ApiError if a value is wrong
   */
  EventFilter(ApiCall call) {
    HttpRequest request = call.request();
    ids =
        list(request, "id").stream()
            .map(EventFilter::selector)
            .collect(
                Collectors.groupingBy(JobSelector::job, LinkedHashMap::new, Collectors.toList()));
    names = Set.copyOf(request.query().getOrDefault("name", List.of()));
    users = list(request, "user");
    mine = call.flag("mine", false);
    if (mine) {
      users.add(ownId(call.viewer()));
    }
    partitions = list(request, "partition");
    states =
        list(request, "state").stream()
            .map(state -> state.toUpperCase(Locale.ROOT))
            .collect(Collectors.toSet());
    require("state", states, STATES);
    Set<String> kinds = choice(request, "kind", Set.of("job", "node"));
    jobs = kinds.isEmpty() || kinds.contains("job");
    nodes =
        kinds.isEmpty()
            ? ids.isEmpty() && names.isEmpty() && users.isEmpty()
            : kinds.contains("node");
    ended = !ids.isEmpty() || choice(request, "ended", Set.of("true", "false")).contains("true");
    notifies = choice(request, "mode", Set.of("events", "notify")).contains("notify");
  }

  /** Not the name: a job that was accepted during an outage of the name service has none. */
  private static String ownId(Viewer viewer) {
    if (!viewer.authenticated()) {
      throw new ApiError(
          HttpAnswer.UNAUTHORIZED, "Log in to follow your own jobs, or name a user.");
    }
    return Long.toString(viewer.uid().value());
  }

  private static JobSelector selector(String text) {
    // A plus sign that was not escaped arrives as a space.
    return JobSelector.parse(text.replace(' ', '+'))
        .orElseThrow(() -> wrong("'%s' is not a job id. Write 7, 7_3 or 7+1.".formatted(text)));
  }

  private static Set<String> list(HttpRequest request, String parameter) {
    return request.query().getOrDefault(parameter, List.of()).stream()
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> choice(HttpRequest request, String parameter, Set<String> known) {
    Set<String> given = list(request, parameter);
    require("value of " + parameter, given, known);
    return given;
  }

  private static void require(String what, Collection<String> given, Set<String> known) {
    for (String one : given) {
      if (!known.contains(one)) {
        throw wrong(
            "'%s' is not a known %s. Use one of: %s."
                .formatted(one, what, String.join(", ", new TreeSet<>(known))));
      }
    }
  }

  private static ApiError wrong(String message) {
    return new ApiError(HttpAnswer.BAD_REQUEST, message);
  }

  List<JobSelector> selectors() {
    return ids.values().stream().flatMap(List::stream).toList();
  }

  /** The numbers in the selectors. */
  Set<JobId> ids() {
    return ids.keySet();
  }

  /** The number of values in the lists whose length the client chooses. */
  int size() {
    return selectors().size() + names.size() + users.size() + partitions.size();
  }

  boolean hasIds() {
    return !ids.isEmpty();
  }

  /**
   * Whether jobs in hidden partitions count. They do for {@code squeue -j} and {@code -p}, and a
   * workflow engine that follows its own jobs takes a missing one for dead.
   */
  boolean reachesHiddenPartitions() {
    return hasIds() || !partitions.isEmpty() || mine;
  }

  Set<String> partitions() {
    return partitions;
  }

  boolean wantsJobs() {
    return jobs;
  }

  boolean wantsNodes() {
    return nodes;
  }

  /** Whether the snapshot includes jobs that the cluster has forgotten. */
  boolean wantsEnded() {
    return ended;
  }

  /** Whether the watcher only wants to know that something has changed. */
  boolean notifies() {
    return notifies;
  }

  /** The selectors that name a job. */
  List<JobSelector> selecting(JobEvent job) {
    return job.ids().stream()
        .flatMap(id -> ids.getOrDefault(id, List.of()).stream())
        .filter(job::matches)
        .toList();
  }

  /** False for most records that cannot match, without making their events. */
  boolean mayMatch(Job job) {
    return matches(job.request().name(), job.request().userName(), job.request().userId().value());
  }

  private boolean matches(String name, String user, long uid) {
    return (names.isEmpty() || (name != null && names.contains(name)))
        && (users.isEmpty()
            || (user != null && users.contains(user))
            || users.contains(Long.toString(uid)));
  }

  /**
   * @param anyState whether to ignore the parameter {@code state}
   */
  boolean matches(JobEvent job, boolean anyState) {
    return matches(job.name(), job.user(), job.uid())
        && (anyState || hasState(job.state(), job.flags()))
        && (partitions.isEmpty() || isInPartition(job))
        && (ids.isEmpty() || isSelected(job));
  }

  /** Runs for each watcher and event, so it allocates little. */
  private boolean isSelected(JobEvent job) {
    for (JobId id : job.ids()) {
      for (JobSelector selector : ids.getOrDefault(id, List.of())) {
        if (job.matches(selector)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isInPartition(JobEvent job) {
    return job.partition() != null
        && Stream.of(job.partition().split(",", -1)).anyMatch(partitions::contains);
  }

  boolean hasState(String state, List<String> flags) {
    return states.isEmpty() || states.contains(state) || flags.stream().anyMatch(states::contains);
  }
}
