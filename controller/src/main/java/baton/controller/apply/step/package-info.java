/** Creates, signals and ends job steps. */
package baton.controller.apply.step;
