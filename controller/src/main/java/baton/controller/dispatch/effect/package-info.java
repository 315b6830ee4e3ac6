/**
 * What all who pay effects have in common: a bug costs the effect that it is about, and no other.
 */
package baton.controller.dispatch.effect;
