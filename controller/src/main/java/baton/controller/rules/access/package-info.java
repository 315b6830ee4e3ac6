/** Who may do and see what: one table for those who ask and for the rules of commands. */
package baton.controller.rules.access;
