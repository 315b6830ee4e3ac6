/** Caches host and user lookups for threads that must not block on the name service. */
package baton.controller.dispatch.names;
