/** Delivers job completion records from the leader, with one sink for each JobCompType. */
package baton.controller.dispatch.jobcomp;
