/**
 * Tracks free node resources over time as counts, to rule out start times and nodes before the
 * costlier node selection.
 */
package baton.controller.scheduler.profile;
