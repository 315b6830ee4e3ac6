/**
 * Validates submissions, fills in defaults and creates jobs, including heterogeneous and scrontab
 * jobs.
 */
package baton.controller.apply.submission;
