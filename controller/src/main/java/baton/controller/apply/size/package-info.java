/** Limits the size of a command, so that no log entry fills the heap or takes minutes to apply. */
package baton.controller.apply.size;
