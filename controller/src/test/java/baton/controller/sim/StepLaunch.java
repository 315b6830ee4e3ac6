package baton.controller.sim;

import baton.protocol.message.JobCredentialBody;
import baton.protocol.message.JobStepCreateResponse;
import baton.protocol.message.StepId;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What srun sends to the nodes of its step. */
final class StepLaunch {
  private final Srun srun;
  private final int port;
  private final JobCredentialBody credential;
  private final List<String> nodes;
  private final long nanos;
  private final Set<String> died = new HashSet<>();

  StepLaunch(Srun srun, int port, JobStepCreateResponse response, Chance chance) {
    this.srun = srun;
    this.port = port;
    this.credential = response.credential().body();
    this.nodes = hosts(response.layout().nodeList());
    this.nanos = chance.between(0, chance.pick(List.of(2, 20, 20, 100, 250)) * Timeline.SECOND);
  }

  static List<String> hosts(String expression) {
    try {
      return HostList.parse(expression).hosts();
    } catch (HostListException e) {
      throw new IllegalStateException(e);
    }
  }

  Srun srun() {
    return srun;
  }

  int port() {
    return port;
  }

  StepId id() {
    return credential.stepId();
  }

  List<String> nodes() {
    return nodes;
  }

  /** How long its tasks run, more or less. */
  long nanos() {
    return nanos;
  }

  long credentialTime() {
    return credential.creationTime();
  }

  /** All nodes have the same number of cores. */
  BitSet coresOn(String node) {
    int size = credential.coresPerSocket().get(0);
    int first = size * hosts(credential.jobHostList()).indexOf(node);
    return credential.stepCores().toBitSet().get(first, first + size);
  }

  /** A node has lost its power under the step's slurmstepd. */
  void diedOn(String node) {
    died.add(node);
  }

  boolean hasDiedOn(String node) {
    return died.contains(node);
  }
}
