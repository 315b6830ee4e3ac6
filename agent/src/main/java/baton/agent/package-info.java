/**
 * The node agent, which runs on each machine beside Slurm's daemons. It creates, joins or restores
 * a cluster and runs the reconcilers. Start at {@code NodeAgent}.
 */
package baton.agent;
