/** Selects cores and generic resources for reservations. Start at {@code PartSearch}. */
package baton.controller.scheduler.reservation;
