/** Batches submitted commands into log entries and tracks their outcomes. */
package baton.controller.replication.proposal;
