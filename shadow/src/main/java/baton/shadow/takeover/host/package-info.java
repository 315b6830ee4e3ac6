/** Inspects slurmctld on this host: its process, log and heartbeat file. */
package baton.shadow.takeover.host;
