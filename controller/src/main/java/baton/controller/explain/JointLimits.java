package baton.controller.explain;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.select.NodeSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A limit that the components of a heterogeneous job exceed together, whatever else runs. */
final class JointLimits {
  private JointLimits() {}

  static Optional<Condition> of(Inquiry inquiry, List<Job> components) {
    StartLimits unused = StartLimits.unused(inquiry.state, inquiry.now, inquiry::prospect);
    // a component that exceeds a limit alone has a condition of its own
    List<StartLimits.Start> starts =
        apart(inquiry, components).stream()
            .filter(one -> unused.ifTogether(List.of(one)) == null)
            .toList();
    JobReason reason = unused.ifTogether(starts);
    if (reason == null || reason.limit() == null) {
      return Optional.empty();
    }
    boolean isCertain =
        !reason.name().contains("WALL")
            && (!StartLimits.isOnTres(reason)
                || starts.stream().allMatch(one -> getsTheLeast(inquiry, one, reason)));
    return Optional.of(
        Inquiry.condition(
                reason, "The components must start together, and exceed this limit by themselves.")
            .with(Advice.COMPONENTS_EXCEED_LIMIT)
            .with(isCertain ? Outlook.NEVER : Outlook.WHEN_OTHERS_ACT));
  }

  /** What those with one partition and QOS would get of an idle cluster. No two share a node. */
  private static List<StartLimits.Start> apart(Inquiry inquiry, List<Job> components) {
    List<StartLimits.Start> starts = new ArrayList<>();
    List<String> taken = new ArrayList<>();
    for (Job part : components) {
      List<Partition> choices = JobQueue.byTier(inquiry.state, part);
      if (choices.size() != 1 || JobQos.isList(part.request().qos())) {
        continue;
      }
      Partition partition = choices.get(0);
      Optional<Allocation> alone = inquiry.prospect(part, partition);
      Optional<Allocation> nodes =
          taken.isEmpty() || alone.isEmpty()
              ? alone
              : Optional.ofNullable(
                      NodeSelector.find(inquiry.pool().idle(), without(part, taken), partition))
                  .or(() -> alone);
      if (nodes.isPresent()) {
        nodes.get().nodes().forEach(share -> taken.add(share.node().value()));
        starts.add(new StartLimits.Start(part, partition, nodes.get()));
      }
    }
    return starts;
  }

  private static Job without(Job part, List<String> nodes) {
    String excluded =
        Stream.concat(nodes.stream(), Stream.ofNullable(part.request().excludedNodes()))
            .collect(Collectors.joining(","));
    return part.toBuilder()
        .request(part.request().toBuilder().excludedNodes(excluded).build())
        .build();
  }

  /** True if neither other nodes nor a later start could make it count less against the limit. */
  private static boolean getsTheLeast(Inquiry inquiry, StartLimits.Start start, JobReason reason) {
    JobRequest request = start.job().request();
    JobTres asked = JobTres.asked(inquiry.state, request, start.partition());
    JobTres given =
        JobTres.judged(inquiry.state, start.job(), start.partition(), start.allocation());
    if (request.deadline() != null || request.timeMinMinutes() != 0) {
      return false;
    }
    if (reason.name().contains("_NODE")) {
      return given.tres().nodes() == asked.tres().nodes();
    }
    if (reason.name().contains("_CPU")) {
      return given.tres().cpus() == asked.tres().cpus();
    }
    // --mem=0 counts as the memory of the partition's first node, and others may have less
    return request.memoryMiB() != 0 && given.equals(asked);
  }
}
