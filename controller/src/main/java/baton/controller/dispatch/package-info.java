/**
 * Executes effects on the leader. An effect is pending work recorded in the state, such as a job
 * launch; it is retried until it is answered. This package makes no decisions: responses become
 * commands. Start at {@code Dispatcher}.
 */
package baton.controller.dispatch;
