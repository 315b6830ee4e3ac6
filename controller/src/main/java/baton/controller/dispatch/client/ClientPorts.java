package baton.controller.dispatch.client;

import baton.controller.fault.Quarantine;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The ports at which the clients of unfinished allocations listen. A port that a client has given
 * up is soon another's: what is sent there for the first is taken for its own by the second, which
 * gives up when it is of another release.
 */
final class ClientPorts {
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
          (a, b) -> a.id().compareTo(b.id()) > 0 ? a : b);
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
        && holder.id().compareTo(job.id()) > 0
        && !(HetGroups.isComponent(job) && Objects.equals(holder.hetJobId(), job.hetJobId()));
  }
}
