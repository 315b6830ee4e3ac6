/** Decides which pending jobs accrue age under GrpJobsAccrue and MaxJobsAccrue. */
package baton.controller.apply.accrue;
