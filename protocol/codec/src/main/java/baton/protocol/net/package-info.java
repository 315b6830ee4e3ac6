/**
 * Slurm's network transport on Netty: frames, headers, a server and a client. A body is decoded
 * only after its credential is verified. The interface exposes no Netty types.
 */
package baton.protocol.net;
