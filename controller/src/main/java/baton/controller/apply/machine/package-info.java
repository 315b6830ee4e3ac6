/** Applies commands about machines that run an agent: membership and keys. */
package baton.controller.apply.machine;
