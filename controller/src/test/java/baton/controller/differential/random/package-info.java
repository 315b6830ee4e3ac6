/** Generates sessions, plays them to slurmctld and Baton, and shrinks those that differ. */
package baton.controller.differential.random;
