/**
 * What slurmdbd is told of jobs, steps, nodes and reservations: its messages, made from the state.
 */
package baton.controller.rules.accounting;
