/**
 * Trackable resources (TRES): computes a job's requested and allocated amounts, and its billing.
 */
package baton.controller.rules.tres;
