/** Selects a node's cores and devices for a job that requests generic resources. */
package baton.controller.rules.gres.fit;
