/** Computes fair-share factors from association usage, with Fair Tree or the classic algorithm. */
package baton.controller.rules.share;
