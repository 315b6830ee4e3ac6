/** Jobs that may have ended, or become overdue, while their nodes reached no controller. */
package baton.controller.apply.outage;
