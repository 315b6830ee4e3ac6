/** Read-only job rules: state transitions, dependencies, arrays and cron schedules. */
package baton.controller.rules.job;
