/** Archives slurmctld's saved states for later replay. */
package baton.shadow.record;
