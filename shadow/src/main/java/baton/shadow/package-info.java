/**
 * Shadow mode: follows a live slurmctld and reports where Baton would behave differently, without
 * changing the cluster. Start at {@code Shadow}.
 */
package baton.shadow;
