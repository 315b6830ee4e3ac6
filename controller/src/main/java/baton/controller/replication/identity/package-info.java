/**
 * A controller's identity: name, key and certificate, the certificate authority, and join tokens.
 */
package baton.controller.replication.identity;
