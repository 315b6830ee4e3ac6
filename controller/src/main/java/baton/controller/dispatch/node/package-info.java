/**
 * Sends launches and other requests to slurmd, monitors nodes, and recovers unanswered launches.
 */
package baton.controller.dispatch.node;
