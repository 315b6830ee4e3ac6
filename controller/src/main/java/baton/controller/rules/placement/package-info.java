/**
 * Placement on switches and blocks. The scheduler, the submission check and reservations share
 * these algorithms (ADR 0067).
 */
package baton.controller.rules.placement;
