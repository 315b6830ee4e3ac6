/** What slurmctld must be kept from doing with devices after a handback. */
package baton.importer.map.device;
