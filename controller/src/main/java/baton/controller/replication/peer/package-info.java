/**
 * The transport between controllers: one TLS 1.3 peer port. Members authenticate with certificates
 * from the cluster's certificate authority; others use the control endpoint (ADR 0032, ADR 0033).
 * Hides Netty and the Ratis transport interface.
 */
package baton.controller.replication.peer;
