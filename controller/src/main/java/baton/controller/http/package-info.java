/**
 * The HTTP server that serves metrics and status pages, for example in a controller or a shadow.
 */
package baton.controller.http;
