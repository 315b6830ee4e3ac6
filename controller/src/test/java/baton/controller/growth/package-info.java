/**
 * Checks how the cost of events grows with cluster size. {@code Events} lists them, {@code
 * EventGrowthTest} counts their work, and {@code EventGrowthBench} times them.
 */
package baton.controller.growth;
