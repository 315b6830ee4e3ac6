/** Gang scheduling: which jobs take turns, and which may run together. */
package baton.controller.rules.gang;
