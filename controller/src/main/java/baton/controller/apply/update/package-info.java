/** Applies changes that users and administrators make to jobs and job arrays. */
package baton.controller.apply.update;
