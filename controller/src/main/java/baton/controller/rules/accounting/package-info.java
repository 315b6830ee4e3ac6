/** Builds slurmdbd messages about jobs, steps, nodes and reservations from the state. */
package baton.controller.rules.accounting;
