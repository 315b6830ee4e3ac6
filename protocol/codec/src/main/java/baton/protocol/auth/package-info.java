/**
 * Creates and verifies message credentials with munge or another plugin, behind the {@code
 * Authenticator} interface.
 */
package baton.protocol.auth;
