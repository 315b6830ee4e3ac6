/**
 * Authentication by JSON web tokens: key files, the checks of auth/jwt, and the tokens that {@code
 * scontrol token} prints. Keys stay in files on each controller and never enter the state.
 */
package baton.controller.auth;
