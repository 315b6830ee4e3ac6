/** Fault isolation for effects: an exception in one effect does not block the others. */
package baton.controller.dispatch.effect;
