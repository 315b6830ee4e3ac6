/** Network topologies: their stored definitions, and the node sets derived from them. */
package baton.controller.model.topology;
