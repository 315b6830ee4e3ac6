/**
 * A client for Slurm 22.05 to 26.05 and for Baton. It speaks the controller's own protocol, so it
 * needs neither slurmrestd nor Slurm's commands. Start with {@link baton.client.Slurm}.
 *
 * <p>The public types of this package are stable: later releases only add to them. That includes
 * constants of enums. No method takes or returns null.
 */
package baton.client;
