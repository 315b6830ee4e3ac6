package baton.controller.web.jobs;

import baton.controller.http.HttpAnswer;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobSelector;
import baton.controller.rules.job.JobWords;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which jobs a request asks for. An empty set admits all.
 *
 * @param owner set by {@code mine=true}
 * @param array whose tasks are listed, each in a row of its own
 * @param words in lower case; each must start the id or occur in the name, user, account or
 *     partition
 */
record JobFilter(
    Set<String> states,
    Set<String> users,
    Set<String> accounts,
    Set<String> partitions,
    Set<String> nodes,
    Set<String> reservations,
    Optional<Uid> owner,
    Optional<JobId> array,
    List<String> words) {
  private static final int MOST_WORDS = 8;

  static JobFilter of(ApiCall call) {
    List<String> words =
        Stream.of(call.request().parameter("q").orElse("").toLowerCase(Locale.ROOT).split(" ", -1))
            .filter(word -> !word.isEmpty())
            .toList();
    if (words.size() > MOST_WORDS) {
      throw new ApiError(HttpAnswer.BAD_REQUEST, "Search for at most " + MOST_WORDS + " words.");
    }
    boolean mine = call.flag("mine", false);
    return new JobFilter(
        names(call, "state").stream()
            .map(state -> state.toUpperCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet()),
        names(call, "user"),
        names(call, "account"),
        names(call, "partition"),
        names(call, "node"),
        names(call, "reservation"),
        mine ? Optional.of(call.viewer().uid()) : Optional.empty(),
        call.request()
            .parameter("array")
            .map(id -> JobSelector.parse(id).orElseThrow(ApiError::malformedJobId).job()),
        words);
  }

  private static Set<String> names(ApiCall call, String parameter) {
    return call.request().query().getOrDefault(parameter, List.of()).stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  boolean admitsState(String state) {
    return admits(states, state);
  }

  /** Applies every filter but the state's. */
  boolean admits(Job job) {
    JobRequest request = job.request();
    return (owner.isEmpty() || owner.get().equals(request.userId()))
        && (array.isEmpty() || array.get().equals(job.arrayJobId()))
        && (users.isEmpty() || users.contains(JobWords.user(job)))
        && admits(accounts, request.account())
        && admits(reservations, request.reservation())
        && (partitions.isEmpty() || partitionsOf(job).anyMatch(partitions::contains))
        && (nodes.isEmpty() || nodesOf(job).anyMatch(nodes::contains))
        && (words.isEmpty() || words.stream().allMatch(word -> mentions(job, word)));
  }

  private static boolean admits(Set<String> names, String name) {
    return names.isEmpty() || (name != null && names.contains(name));
  }

  private static Stream<String> partitionsOf(Job job) {
    return (JobLifecycle.isPending(job)
            ? job.request().partitions().stream()
            : Stream.ofNullable(job.partition()))
        .map(PartitionName::value);
  }

  private static Stream<String> nodesOf(Job job) {
    List<NodeAllocation> shares =
        job.allocation().isEmpty() ? List.of() : job.allocation().get(0).nodes();
    return shares.stream().map(share -> share.node().value());
  }

  private static boolean mentions(Job job, String word) {
    return contains(job.request().name(), word)
        || contains(job.request().userName(), word)
        || contains(job.request().account(), word)
        || (job.partition() != null && contains(job.partition().value(), word))
        || (Character.isDigit(word.charAt(0)) && id(job).startsWith(word));
  }

  /** Listing an array's pending tasks for every search would cost too much. */
  private static String id(Job job) {
    return JobArrays.isTask(job) || HetGroups.isComponent(job)
        ? JobWords.id(job)
        : job.id().toString();
  }

  private static boolean contains(String text, String word) {
    return text != null && text.toLowerCase(Locale.ROOT).contains(word);
  }
}
