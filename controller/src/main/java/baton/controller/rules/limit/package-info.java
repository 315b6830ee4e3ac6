/** Limits of associations and QOS: what of them is used, and what they keep from starting. */
package baton.controller.rules.limit;
