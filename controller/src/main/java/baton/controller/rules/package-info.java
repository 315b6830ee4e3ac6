/** Rules that only read: what is true of a job, a node or a setting, for all who ask. */
package baton.controller.rules;
