/**
 * Tracks leadership and confirms it with a quorum, so that a deposed leader does not act on stale
 * state.
 */
package baton.controller.replication.leadership;
