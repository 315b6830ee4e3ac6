/** Which nodes could run a job at all. */
package baton.controller.rules.fit;
