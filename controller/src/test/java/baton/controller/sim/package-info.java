/**
 * The deterministic simulation. It runs production controllers with simulated nodes, users, disks
 * and networks, in virtual time and from one seed.
 */
package baton.controller.sim;
