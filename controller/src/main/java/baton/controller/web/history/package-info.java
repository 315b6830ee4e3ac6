/**
 * Utilisation and waiting times over the last week. Each controller samples its own replica and
 * keeps the result in a file of its own: none of it is replicated, and losing it harms no job.
 */
package baton.controller.web.history;
