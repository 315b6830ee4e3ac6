/**
 * Splits Slurm's configuration files into keys and values with their positions, and lists the known
 * keys.
 */
package baton.controller.conf.text;
