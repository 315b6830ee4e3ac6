/**
 * Serializes the state and its commands, and provides {@code ClusterLog}, the controller's
 * interface to the replicated log.
 */
package baton.controller.journal;
