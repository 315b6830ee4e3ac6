/**
 * Gives commands and other modules access to the cluster state, in running controllers or in a data
 * directory.
 */
package baton.controller.access;
