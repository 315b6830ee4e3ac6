/**
 * Handles Slurm RPCs, with one handler per message type. A request becomes a query of the state
 * snapshot or a command.
 */
package baton.controller.rpc;
