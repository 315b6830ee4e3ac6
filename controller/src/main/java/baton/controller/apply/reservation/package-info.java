/** Creates, updates, repeats and ends reservations. */
package baton.controller.apply.reservation;
