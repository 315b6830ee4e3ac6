/** Counts configured and free licences. */
package baton.controller.rules.license;
