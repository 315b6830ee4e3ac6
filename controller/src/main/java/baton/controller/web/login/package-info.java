/**
 * Who makes an HTTP request: credentials, Baton's own tokens, the session cookie, and the routes
 * that hand them out (ADR 0075). Controllers store no sessions.
 */
package baton.controller.web.login;
