package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.AddressCredentials;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.Address;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where nodes are and what they speak. Thread-safe. */
public final class NodeTargets {
  private final LookupCache<String, InetAddress> addresses;

  public NodeTargets(LookupCache<String, InetAddress> addresses) {
    this.addresses = addresses;
  }

  /** The node as a target; empty when it is not known or its address cannot be looked up. */
  public Optional<NodeTarget> target(ClusterState state, NodeName name) {
    return target(state, name, release(state, name));
  }

  /** As {@link #target(ClusterState, NodeName)}, spoken to in another release. */
  public Optional<NodeTarget> target(ClusterState state, NodeName name, Release release) {
    Node node = state.nodes().get(name).orElse(null);
    if (node == null) {
      return Optional.empty();
    }
    return addresses
        .of(node.definition().address())
        .map(address ->
            new NodeTarget(
                name.value(),
                new InetSocketAddress(address, node.definition().port()),
                release,
                !NodeAliases.isNotInFiles(node)));
  }

  /** Looks a node's address up in the background; false if that must be tried again later. */
  public boolean prefetch(Node node) {
    String address = node.definition().address();
    return address == null || addresses.prefetch(address);
  }

  /** Addresses are looked up anew before their next use; the known ones count if that fails. */
  public void askAgain() {
    addresses.askAgain();
  }

  /**
   * For a job's credentials: where its nodes are, in the order of its host list, if slurmstepd
   * could not find them itself. All or none, as slurmstepd takes one for each node and forgets what
   * it knew of them. Never blocks.
   */
  public CompletableFuture<List<Address>> ofJob(ClusterState state, Job job, Release receiver) {
    if (!NodeAliases.areInCredentials(state, job, receiver)) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<CompletableFuture<Optional<Address>>> each =
        Credentials.allocation(job).nodes().stream()
            .map(share -> address(state, share.node()))
            .toList();
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          List<Address> found = each.stream().flatMap(one -> one.join().stream()).toList();
          return found.size() == each.size() ? found : List.of();
        });
  }

  private CompletableFuture<Optional<Address>> address(ClusterState state, NodeName name) {
    NodeDefinition node = state.nodes().get(name).map(Node::definition).orElse(null);
    if (node == null || node.address() == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return addresses
        .soon(node.address())
        .thenApply(found ->
            found.map(
                host -> AddressCredentials.address(new InetSocketAddress(host, node.port()))));
  }

  /**
   * What a node registered with, here or with slurmctld; before that, what this controller stands
   * in for.
   */
  public static Release release(ClusterState state, NodeName name) {
    return state
        .nodes()
        .get(name)
        .map(node -> NodeLifecycle.release(state.config(), node))
        .orElseGet(() -> EmulatedRelease.of(state.config()));
  }

  /** One message goes to all: what differs by release is told in the lowest of them. */
  static Release lowest(List<NodeTarget> nodes) {
    return nodes.stream().map(NodeTarget::release).min(Comparator.naturalOrder()).orElseThrow();
  }
}
