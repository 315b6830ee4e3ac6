/**
 * {@code GET /events}: jobs and nodes as they change, and the final states of jobs that the cluster
 * has forgotten (ADR 0077).
 *
 * <p>{@link baton.controller.web.events.EventHub} follows the state on one thread. {@code
 * StateDifference} turns each batch of deltas into updates, {@code EventLog} keeps the recent ones,
 * and each {@code Watcher} reads from there at its client's pace.
 */
package baton.controller.web.events;
