/** Builds and signs the credentials that slurmd verifies before it starts a job or step. */
package baton.controller.dispatch.credential;
