/**
 * What a controller needs to start or reconfigure: options, slurm.conf, and the check for other
 * controllers.
 */
package baton.controller.startup;
