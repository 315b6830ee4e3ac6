/**
 * Creates and verifies message credentials with munge, behind the {@code Authenticator} interface.
 */
package baton.protocol.auth;
