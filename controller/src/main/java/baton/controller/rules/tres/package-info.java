/** Trackable resources: what a job asks for and holds, counted, and what it is billed. */
package baton.controller.rules.tres;
