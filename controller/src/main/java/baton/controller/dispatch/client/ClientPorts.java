package baton.controller.dispatch.client;

import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * The ports at which the clients of unfinished allocations listen. A port that a client has given
 * up is soon another's: what is sent there for the first is taken for its own by the second, which
 * gives up when it is of another release.
 */
final class ClientPorts {
  /** Ids alone would reverse the order when they wrap, and a live client would count as gone. */
  private static final Comparator<Job> BY_SUBMISSION =
      Comparator.comparing(Job::submitTime).thenComparing(Job::id);

  private record Endpoint(String host, int port) {}

  private final Map<Endpoint, Job> youngest = new HashMap<>();
  private final Set<Integer> stepPorts = new HashSet<>();

  private ClientPorts() {}

  static ClientPorts of(ClusterState state, Quarantine quarantine) {
    ClientPorts ports = new ClientPorts();
    quarantine.each(
        "looking for the client of job", state.jobs().values(), Job::id, ports::addClient);
    state.steps().values().forEach(step -> ports.stepPorts.add(step.request().port()));
    return ports;
  }

  private void addClient(Job job) {
    JobRequest request = job.request();
    if (!request.batch() && request.responseHost() != null && !JobLifecycle.isFinished(job)) {
      add(request.responsePort(), job);
      add(request.otherPort(), job);
    }
  }

  private void add(int port, Job job) {
    if (port != 0) {
      youngest.merge(
          new Endpoint(job.request().responseHost(), port),
          job,
          BinaryOperator.maxBy(BY_SUBMISSION));
    }
  }

  /**
   * Whether the srun of a step may have the port, which answers a ping as an allocation's client
   * does. It told its host by name, so nothing certain can be said.
   */
  boolean isPerhapsOfStep(int port) {
    return stepPorts.contains(port);
  }

  /**
   * Whether another client listens there now, that of a younger job. Components of a heterogeneous
   * job have one client together.
   */
  boolean isAnothers(String host, int port, Job job) {
    Job holder = youngest.get(new Endpoint(host, port));
    return holder != null
        && BY_SUBMISSION.compare(holder, job) > 0
        && !(HetGroups.isComponent(job) && Objects.equals(holder.hetJobId(), job.hetJobId()));
  }
}
