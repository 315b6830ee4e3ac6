/** Turns AuthType and CredType into an authenticator, a signer and the group's trust. */
package baton.controller.auth.plugin;
