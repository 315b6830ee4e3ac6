/** The syntax of slurm.conf and related files, which controllers and clients share. */
package baton.protocol.conf;
