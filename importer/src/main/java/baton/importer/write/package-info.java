/** Writes records as state files for a given slurmctld release. */
package baton.importer.write;
