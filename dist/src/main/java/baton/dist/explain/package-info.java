/** {@code baton explain}: why a job waits. */
package baton.dist.explain;
