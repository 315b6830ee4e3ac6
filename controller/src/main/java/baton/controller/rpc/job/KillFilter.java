package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.PartitionName;
import baton.controller.rules.accounting.JobQos;
import baton.protocol.message.KillJobs;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The filters of a REQUEST_KILL_JOBS. Only a missing filter matches every job. An empty one comes
 * from an unset shell variable, as in {@code --name="$NAME"}, and is compared like any other text.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/job_mgr.c.
 */
final class KillFilter {
  private static final long ANY_STATE = 12;
  private static final long BASE_STATE = 0xff;

  /** Of a filter in the answer, which repeats it for each record. */
  private static final int QUOTED_LENGTH = 256;

  private final KillJobs asked;
  private final Set<String> nodes;

  KillFilter(KillJobs asked) {
    this.asked = asked;
    this.nodes = nodes(asked.nodeList());
  }

  /** True if the request has no filter. */
  boolean isMissing() {
    return (asked.state() & BASE_STATE) == ANY_STATE
        && Stream.of(
                asked.account(),
                asked.jobName(),
                asked.partition(),
                asked.qos(),
                asked.reservation(),
                asked.userName(),
                asked.nodeList(),
                asked.wckey())
            .allMatch(Objects::isNull);
  }

  boolean matches(ClusterState state, Job job) {
    return mismatch(state, job) == null;
  }

  /** What of a job is not as asked, in slurmctld's words; null if all is. */
  String mismatch(ClusterState state, Job job) {
    JobRequest request = job.request();
    if (!same(asked.account(), request.account())) {
      return differs("account", request.account(), asked.account());
    }
    if (!same(asked.jobName(), request.name())) {
      return differs("name", request.name(), asked.jobName());
    }
    String partitions = partitions(job);
    if (!among(asked.partition(), partitions)) {
      return lacks("partition", partitions, asked.partition());
    }
    String qos = JobQos.name(state, job);
    if (!same(asked.qos(), qos)) {
      return differs("qos", qos == null ? "NULL" : qos, asked.qos());
    }
    if (!among(asked.reservation(), reservations(job))) {
      return lacks("reservation", request.reservation(), asked.reservation());
    }
    if (asked.state() != ANY_STATE && asked.state() != job.state().value()) {
      return differs("state", job.state().name(), stateName(asked.state()));
    }
    if (asked.userName() != null && !asked.userId().equals(request.userId())) {
      return differs("user id", request.userId().toString(), asked.userId().toString());
    }
    if (!isOnNodes(job)) {
      return job.allocation().isEmpty()
          ? "Job does not have nodes but filter has nodes " + quoted(asked.nodeList())
          : "Job nodes do not intersect with filter nodes " + quoted(asked.nodeList());
    }
    // a star marks a key that the job has by default
    return same(asked.wckey(), request.wckey()) || ("*" + asked.wckey()).equals(request.wckey())
        ? null
        : differs("wckey", request.wckey(), asked.wckey());
  }

  private static String differs(String what, String has, String asked) {
    return "Job "
        + what
        + " "
        + (has == null ? "(null)" : has)
        + " != filter "
        + what
        + " "
        + quoted(asked);
  }

  private static String lacks(String what, String has, String asked) {
    String of = has == null ? "(null)" : has;
    return "Job " + what + " " + of + " does not include filter " + what + " " + quoted(asked);
  }

  private static String quoted(String filter) {
    return filter.length() > QUOTED_LENGTH ? filter.substring(0, QUOTED_LENGTH) + "..." : filter;
  }

  private static String stateName(long state) {
    for (JobState known : JobState.values()) {
      if (known.value() == state) {
        return known.name();
      }
    }
    return "?";
  }

  /** A job that waits is in all partitions that it asked for. */
  private static String partitions(Job job) {
    return job.state() == JobState.PENDING && job.request().partitions().size() > 1
        ? job.request().partitions().stream()
            .map(PartitionName::value)
            .collect(Collectors.joining(","))
        : job.partition().value();
  }

  /** A job that has started is only in the reservation that it runs in. */
  private static String reservations(Job job) {
    return job.state() == JobState.PENDING || job.runsIn() == null
        ? job.request().reservation()
        : job.runsIn();
  }

  private static boolean among(String asked, String list) {
    return same(asked, list) || (list != null && List.of(list.split(",", -1)).contains(asked));
  }

  private static boolean same(String asked, String of) {
    return asked == null || asked.equals(of);
  }

  /** The nodes of a filter; null if there is no filter, none if it cannot be read. */
  private static Set<String> nodes(String list) {
    try {
      return list == null ? null : new HashSet<>(HostList.parse(list).hosts());
    } catch (HostListException notAList) {
      return Set.of();
    }
  }

  private boolean isOnNodes(Job job) {
    return nodes == null
        || (!job.allocation().isEmpty()
            && job.allocation().get(0).nodes().stream()
                .map(NodeAllocation::node)
                .anyMatch(node -> nodes.contains(node.value())));
  }
}
