/**
 * The types that all rules share. {@code Change} holds the state while one command is applied;
 * {@code Outcome} holds the new state, the reply and the effects.
 */
package baton.controller.apply.change;
