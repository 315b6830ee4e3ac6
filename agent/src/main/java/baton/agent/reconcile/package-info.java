/** What the parts of the agent have in common. */
package baton.agent.reconcile;
