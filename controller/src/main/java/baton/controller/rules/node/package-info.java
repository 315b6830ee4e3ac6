/** What the states of a node mean, and what it can hold. */
package baton.controller.rules.node;
