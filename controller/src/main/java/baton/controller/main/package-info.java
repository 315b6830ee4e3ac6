/**
 * Assembles a controller from its components, starts its threads and opens its ports. Start at
 * {@code Controller}.
 */
package baton.controller.main;
