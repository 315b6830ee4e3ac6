/** Which jobs may preempt which or share their cores, and what happens to the victims. */
package baton.controller.rules.preemption;
