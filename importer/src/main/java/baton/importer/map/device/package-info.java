/** Keeps slurmctld from using a node after a handback until the node has reported its devices. */
package baton.importer.map.device;
