/**
 * Decides which of the offered nodes a job takes. It sees the offers, not the pool that they come
 * from. Start at {@code NodeChoice}.
 */
package baton.controller.scheduler.select.strategy;
