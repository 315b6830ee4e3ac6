/**
 * Checks client histories for linearizability: some order of the operations must agree with real
 * time and with a job's legal transitions. Uses the algorithm of Wing and Gong with Lowe's
 * memoization. {@link baton.controller.linear.Linearizer} is generic; {@link
 * baton.controller.linear.JobModel} models one job as a client sees it. Run by {@code
 * bin/drills/linear}; needs only the JDK.
 */
package baton.controller.linear;
