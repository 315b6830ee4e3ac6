/** Handlers for messages from slurmd and slurmstepd, such as registrations and completions. */
package baton.controller.rpc.node;
