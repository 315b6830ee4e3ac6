/**
 * The cluster's figures for Prometheus: in Baton's names, in slurmctld's, and in those of the
 * exporters that public dashboards query. Each family has its own path (ADR 0079).
 */
package baton.controller.web.metrics;
