/** Estimates replay inputs that the saved state lacks, such as run times and scheduler latency. */
package baton.shadow.compare.estimate;
