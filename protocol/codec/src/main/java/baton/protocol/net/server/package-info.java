/**
 * The Slurm RPC server: accepts connections, enforces limits, authenticates requests and writes
 * replies.
 */
package baton.protocol.net.server;
