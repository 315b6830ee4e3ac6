/**
 * Job state transitions: start, launch, completion and requeue, and their consequences for
 * dependent jobs.
 */
package baton.controller.apply.job;
