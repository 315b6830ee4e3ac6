/** Which jobs may preempt which, in what order, and what happens to the victims. */
package baton.controller.rules.preemption;
