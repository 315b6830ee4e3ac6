/** Authorization: one permission table for both queries and commands. */
package baton.controller.rules.access;
