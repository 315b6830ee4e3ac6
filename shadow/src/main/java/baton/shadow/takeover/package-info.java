/**
 * Migrates a cluster from slurmctld to standby controllers ({@code Takeover}) and back ({@code
 * Handback}). Ownership is committed in the replicated state. A marker in StateSaveLocation
 * prevents slurmctld from starting while Baton runs the cluster (ADR 0039).
 */
package baton.shadow.takeover;
