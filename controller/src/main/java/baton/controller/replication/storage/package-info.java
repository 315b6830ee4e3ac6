/**
 * Manages the Raft log and snapshots on disk, and checks them for damage before Ratis opens them.
 */
package baton.controller.replication.storage;
