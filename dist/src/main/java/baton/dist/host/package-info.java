/** Access to this host's systemd units and installed Slurm version. */
package baton.dist.host;
