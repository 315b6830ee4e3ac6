/**
 * A load generator for benchmarks and drills. It submits jobs and queries the queue concurrently
 * from one process, so that fork and exec do not distort the results. Run by {@code bin/lib/load};
 * not shipped.
 */
package baton.protocol.load;
