/** Network topologies, resolved against the node table. Derived data that is never stored. */
package baton.controller.model.topology;
