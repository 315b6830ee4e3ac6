/** Generic resources: what nodes have, what is asked for, and how both are written. */
package baton.controller.rules.gres;
