/**
 * When a waiting job will start, and what change would start it sooner. The real scheduler and the
 * real state machine answer, on a private copy of the state. Pure; see ADR 0076.
 */
package baton.controller.forecast;
