/** The certificate and key of {@code --http}. */
package baton.controller.web.tls;
