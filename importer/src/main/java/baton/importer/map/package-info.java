/** Converts between slurmctld's saved records and Baton's model, without I/O. */
package baton.importer.map;
