/** Selects the nodes and cores for a job. Start at {@code NodeSelector}. */
package baton.controller.scheduler.select;
