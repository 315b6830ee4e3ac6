/**
 * How commands and other modules reach the cluster state, in running controllers or in a data
 * directory.
 */
package baton.controller.access;
