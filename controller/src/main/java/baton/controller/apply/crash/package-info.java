/** Launches that a crashed slurmctld may have made after its last save (ADR 0061). */
package baton.controller.apply.crash;
