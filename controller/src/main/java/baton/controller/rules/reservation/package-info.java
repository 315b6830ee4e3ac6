/** Decides when a reservation is active, which nodes it blocks, and which jobs may use it. */
package baton.controller.rules.reservation;
