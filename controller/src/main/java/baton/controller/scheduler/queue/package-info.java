/** Decides which pending jobs are considered, and in which order. Start at {@code JobQueue}. */
package baton.controller.scheduler.queue;
