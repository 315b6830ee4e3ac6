/** What a job's priority is made of. */
package baton.controller.rules.priority;
