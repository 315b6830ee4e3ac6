/**
 * Slurm's semantics as pure, read-only functions, shared by the state machine, the scheduler and
 * queries.
 */
package baton.controller.rules;
