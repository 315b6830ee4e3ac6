/** Predicts what slurmctld would lose when it starts from a state that Baton exported. */
package baton.shadow.takeover.danger;
