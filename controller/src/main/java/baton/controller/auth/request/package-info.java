/** Credentials of the cluster's AuthType that are bound to one HTTP request (ADR 0074). */
package baton.controller.auth.request;
