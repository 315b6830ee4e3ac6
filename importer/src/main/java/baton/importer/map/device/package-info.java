/** What slurmctld must know of a node's devices after a handback, before the node registers. */
package baton.importer.map.device;
