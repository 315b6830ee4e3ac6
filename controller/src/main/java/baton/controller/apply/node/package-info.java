/**
 * Node state transitions and their consequences for jobs: registration, updates, failures, reboots
 * and power saving.
 */
package baton.controller.apply.node;
