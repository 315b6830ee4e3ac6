/** Maintains the WireGuard mesh between all machines, and rotates its keys without downtime. */
package baton.agent.mesh;
