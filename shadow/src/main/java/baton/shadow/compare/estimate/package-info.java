/** What a replay needs and no saved state tells: it is estimated from what slurmctld did. */
package baton.shadow.compare.estimate;
