/** Computes multifactor job priorities. */
package baton.controller.rules.priority;
