/** Read-only rules about network topologies. */
package baton.controller.rules.topology;
