/** What a controller must know of a node's devices after a migration, before the node registers. */
package baton.importer.map.device;
