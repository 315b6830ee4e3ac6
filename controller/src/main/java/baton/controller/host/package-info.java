/** The controller's host: users, privileges, private files and munged. */
package baton.controller.host;
