/** What the states of a job mean, and what follows from their change. */
package baton.controller.rules.job;
