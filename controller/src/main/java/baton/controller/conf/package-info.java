/**
 * Reads Slurm's configuration files into typed values, as Slurm does. Errors name the file and
 * line.
 */
package baton.controller.conf;
