/** What a job completion record (JobCompType) says, and its form for each plugin. */
package baton.controller.rules.jobcomp;
