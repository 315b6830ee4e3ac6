/**
 * Finds the active controller, slurmctld or Baton, by querying the hosts in slurm.conf as a client
 * does.
 */
package baton.shadow.running;
