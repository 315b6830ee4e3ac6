/** Metrics, and the health and status pages. */
package baton.controller.monitoring;
