/**
 * The {@code Reconciler} interface and its helpers. Each reconciler brings one part of the machine
 * to the desired state.
 */
package baton.agent.reconcile;
