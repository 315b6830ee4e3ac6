/** Slurm's error codes and their numbers in each release. */
package baton.protocol.error;
