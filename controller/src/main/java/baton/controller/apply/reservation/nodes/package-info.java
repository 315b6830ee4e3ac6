/** Selects and replaces the nodes of reservations. It is separate because job starts use it too. */
package baton.controller.apply.reservation.nodes;
