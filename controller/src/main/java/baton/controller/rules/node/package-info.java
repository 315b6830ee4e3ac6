/** Read-only node rules: states, capacity, power saving and node lists. */
package baton.controller.rules.node;
