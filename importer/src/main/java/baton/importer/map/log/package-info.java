/** Finds job runs that are in slurmctld's log but missing from its saved state, without I/O. */
package baton.importer.map.log;
