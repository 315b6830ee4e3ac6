package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.JobOwners;

/**
 * What is needed to send a job's messages to its nodes.
 *
 * @param channel carries the messages
 * @param targets finds the nodes' addresses
 * @param owners finds the identity under which a node runs a job
 */
public record NodeAccess(NodeChannel channel, NodeTargets targets, JobOwners owners) {
  /** The same nodes through another channel. */
  public NodeAccess withChannel(NodeChannel other) {
    return new NodeAccess(other, targets, owners);
  }
}
