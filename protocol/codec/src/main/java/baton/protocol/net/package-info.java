/**
 * Slurm's network transport on Netty: frames, headers, a server and a client. A body is decoded
 * only after its credential is verified. Programs outside Baton use {@code baton.client}.
 */
package baton.protocol.net;
