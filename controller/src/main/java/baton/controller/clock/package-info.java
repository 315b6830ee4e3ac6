/**
 * The injected {@code TimeSource}, and {@code WorkerRunner}, the loop that runs a background
 * worker.
 */
package baton.controller.clock;
