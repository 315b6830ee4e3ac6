/** When a reservation holds, and for whom. */
package baton.controller.rules.reservation;
