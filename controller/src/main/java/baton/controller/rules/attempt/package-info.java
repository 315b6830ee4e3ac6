/** Trial placements of a job. For the one at its submission, start at {@code FirstAttempt}. */
package baton.controller.rules.attempt;
