/**
 * Background work of the leader: {@code SchedulerWorker} runs the scheduler, and {@code
 * TimerWorker} submits commands when deadlines pass.
 */
package baton.controller.leader;
