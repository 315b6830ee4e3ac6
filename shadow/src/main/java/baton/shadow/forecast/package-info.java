/** Runs a copy of the cluster in simulated time to predict how Baton would schedule its jobs. */
package baton.shadow.forecast;
