/**
 * Reconciles a machine's Slurm configuration, its slurmd and, if it has that role, its controller.
 */
package baton.agent.slurm;
