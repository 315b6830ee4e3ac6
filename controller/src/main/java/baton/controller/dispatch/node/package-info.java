/** Sends launches and other requests to slurmd, and recovers unanswered launches. */
package baton.controller.dispatch.node;
