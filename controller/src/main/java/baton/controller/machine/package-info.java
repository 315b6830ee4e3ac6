/**
 * What machines that run an agent and the group say to each other, at the controllers' control
 * endpoint: both ends of it, and what the leader does then.
 */
package baton.controller.machine;
