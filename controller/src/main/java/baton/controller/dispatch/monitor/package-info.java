/** Monitors nodes from the leader: pings, registration requests, health checks and energy. */
package baton.controller.dispatch.monitor;
