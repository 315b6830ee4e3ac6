/**
 * The interface to the replicated state, its digest checks, and the feed that notifies listeners of
 * changes.
 */
package baton.controller.replication.state;
