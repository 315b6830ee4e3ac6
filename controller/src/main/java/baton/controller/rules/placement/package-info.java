/**
 * Placement on switches and blocks, and the layouts that a job may ask for. The scheduler, the
 * submission check and reservations share these algorithms (ADR 0067).
 */
package baton.controller.rules.placement;
