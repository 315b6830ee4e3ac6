/**
 * Divides a job's allocation among its steps: selects nodes, cores and memory, and lays out tasks.
 *
 * <p>Source of the behaviour: 22.05 src/slurmctld/step_mgr.c, src/common/slurm_step_layout.c.
 */
package baton.controller.rules.step;
