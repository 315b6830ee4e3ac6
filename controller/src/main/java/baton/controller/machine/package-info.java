/**
 * The protocol between node agents and the control endpoint, and the leader's management of
 * machines, such as key rotation.
 */
package baton.controller.machine;
