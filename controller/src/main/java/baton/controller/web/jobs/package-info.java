/** The queue and single jobs as JSON and CSV: {@code /api/v1/jobs}. */
package baton.controller.web.jobs;
