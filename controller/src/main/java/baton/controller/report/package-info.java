/**
 * Local reporting: job and request log lines, systemd status, and the ownership file for package
 * scripts.
 */
package baton.controller.report;
