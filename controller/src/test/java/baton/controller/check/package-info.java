/** Auditors for tests. They check invariants against their own independent record of events. */
package baton.controller.check;
