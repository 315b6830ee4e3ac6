/**
 * The migration's cockpit: who runs the cluster, what the shadow has found, and the next command of
 * a takeover or handback. It changes nothing.
 */
package baton.controller.web.migration;
