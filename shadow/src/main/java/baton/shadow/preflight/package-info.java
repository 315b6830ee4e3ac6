/**
 * Read-only checks of whether Baton can take over a cluster.
 *
 * <p>Each {@link baton.shadow.preflight.Check} covers one aspect. The preflight and takeover
 * commands run the same checks.
 */
package baton.shadow.preflight;
