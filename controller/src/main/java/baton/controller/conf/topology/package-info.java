/** Reads and checks topology.conf and topology.yaml. */
package baton.controller.conf.topology;
