/** Sends messages to one Slurm program, or to many nodes through a forwarding tree. */
package baton.protocol.net.client;
