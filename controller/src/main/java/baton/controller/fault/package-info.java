/**
 * Handles internal errors. {@code FaultHandler} logs a fault or stops the controller; {@code
 * Quarantine} confines a bug to one record.
 */
package baton.controller.fault;
