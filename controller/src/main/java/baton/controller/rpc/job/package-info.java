/** Handlers for requests about jobs and steps. */
package baton.controller.rpc.job;
