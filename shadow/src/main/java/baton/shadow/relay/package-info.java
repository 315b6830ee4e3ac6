/**
 * Forwards traffic between clients and slurmctld unchanged, and captures a copy for comparison. It
 * does not decode messages.
 */
package baton.shadow.relay;
