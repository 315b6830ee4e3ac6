/** The first attempt to place a job, at its submission. Start at {@code FirstAttempt}. */
package baton.controller.rules.attempt;
