/** The socket at which local programs without the cluster's key get auth/slurm tokens. */
package baton.controller.auth.sack;
