/**
 * Totals over all jobs and nodes, for metrics and summaries. They ignore PrivateData: whoever shows
 * them filters them first (ADR 0079).
 */
package baton.controller.query.tally;
