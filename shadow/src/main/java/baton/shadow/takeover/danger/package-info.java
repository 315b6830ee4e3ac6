/** What slurmctld would give up when it starts on a state that Baton has written. */
package baton.shadow.takeover.danger;
