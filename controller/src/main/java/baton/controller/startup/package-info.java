/**
 * Startup and reconfiguration: options, loading slurm.conf, and the check for foreign controllers.
 */
package baton.controller.startup;
