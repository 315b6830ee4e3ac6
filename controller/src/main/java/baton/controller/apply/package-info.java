/**
 * Applies commands to the state. {@link baton.controller.apply.StateMachine} finds the rule for
 * each command. This package has the cluster-wide rules. Those for jobs, nodes, steps and
 * reservations are in subpackages, which do not depend on this one.
 */
package baton.controller.apply;
