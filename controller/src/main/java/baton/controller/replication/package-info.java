/**
 * Replicates the state with Raft. {@code Replicator} appends commands to a Ratis log; every replica
 * applies them in order and publishes the new state. No Ratis type is visible outside this package
 * and its subpackages (ADR 0022).
 */
package baton.controller.replication;
