/** Health checks of the machine, and the agent's Prometheus metrics. */
package baton.agent.health;
