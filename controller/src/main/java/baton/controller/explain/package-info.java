/**
 * Why a job waits: every condition that holds it, in sentences for its owner (ADR 0076). Pure. The
 * rules themselves are the scheduler's; this package asks them and puts their answers into words.
 */
package baton.controller.explain;
