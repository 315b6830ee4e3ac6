/**
 * Turns a packet capture of real Slurm programs into golden files.
 *
 * <p>It parses only frames and headers, with its own code, so that the golden files are independent
 * of the generated codec that they test.
 */
package baton.protocol.record;
