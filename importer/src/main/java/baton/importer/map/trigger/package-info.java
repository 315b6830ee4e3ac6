/** Converts triggers to and from slurmctld's saved records. */
package baton.importer.map.trigger;
