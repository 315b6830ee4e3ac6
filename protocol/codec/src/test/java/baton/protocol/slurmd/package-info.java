/**
 * Simulates thousands of nodes in one process, for drills and benchmarks. They send the messages of
 * slurmd and slurmstepd but run no jobs. Run by {@code bin/lib/nodes}; not shipped.
 */
package baton.protocol.slurmd;
