/** Converts the accounting data that slurmctld saves: associations, QOS and usage. */
package baton.importer.map.accounting;
