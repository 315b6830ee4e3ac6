/** Notifies waiting srun and salloc clients, and detects those that are gone. */
package baton.controller.dispatch.client;
