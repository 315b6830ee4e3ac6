/**
 * Builds responses for squeue, sinfo and other readers from a state snapshot, according to the
 * user's permissions and the client's release.
 */
package baton.controller.query;
