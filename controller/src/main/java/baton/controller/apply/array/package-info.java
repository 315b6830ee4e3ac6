/** Splits tasks off a job array and maintains their job records. */
package baton.controller.apply.array;
