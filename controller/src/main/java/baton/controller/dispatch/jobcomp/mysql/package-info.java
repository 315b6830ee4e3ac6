/** jobcomp/mysql: one row for each completed job, in the table that {@code sacct -c} reads. */
package baton.controller.dispatch.jobcomp.mysql;
