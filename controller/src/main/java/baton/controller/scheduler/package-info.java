/**
 * Decides which pending jobs start now, and plans later starts for backfill. It is a pure function
 * of the state and the time. Start at {@code SchedulingCycle}.
 */
package baton.controller.scheduler;
