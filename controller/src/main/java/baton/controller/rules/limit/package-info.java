/** Counts usage against association and QOS limits, and checks them at submission and start. */
package baton.controller.rules.limit;
