/**
 * The agent's connection to the controllers: its identity, controller discovery, and the last
 * roster received.
 */
package baton.agent.group;
