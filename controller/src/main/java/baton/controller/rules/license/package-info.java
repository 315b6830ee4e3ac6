/** Licences: how many there are, and how many are left. */
package baton.controller.rules.license;
