/** Queues records for slurmdbd, applies its associations and QOS to the state, and counts usage. */
package baton.controller.apply.accounting;
