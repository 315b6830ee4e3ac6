/** Reads and writes the primitive types of Slurm's wire format, with bounds checks. */
package baton.protocol.buffer;
