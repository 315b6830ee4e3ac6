/** Types for Slurm's flag bits of jobs, nodes, steps, reservations and settings. */
package baton.controller.model.flag;
