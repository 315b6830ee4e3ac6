/** Compares the output of real clients against slurmctld with their output against Baton. */
package baton.controller.differential;
