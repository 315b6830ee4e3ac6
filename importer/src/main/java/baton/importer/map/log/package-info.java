/** What slurmctld's log knows and its saved state does not. Pure. */
package baton.importer.map.log;
