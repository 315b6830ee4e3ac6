/** Single sign-on with OpenID Connect: the authorization code flow with PKCE. */
package baton.controller.web.oidc;
