/** The nodes that a reservation gets from a trial job, as slurmctld chooses them from 23.11. */
package baton.controller.rules.reservation.trial;
