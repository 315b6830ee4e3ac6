/**
 * Files beside the Raft log: snapshots, backups, and {@code BlobStore}, which keeps job scripts and
 * environments off the heap (ADR 0021).
 */
package baton.controller.snapshot;
