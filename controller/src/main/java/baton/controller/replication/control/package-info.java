/**
 * The control endpoint and its clients. It serves non-members, such as joining controllers and
 * administrative commands.
 */
package baton.controller.replication.control;
