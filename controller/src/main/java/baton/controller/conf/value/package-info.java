/** Parses settings that are keywords or flag lists, such as DebugFlags and PreemptMode. */
package baton.controller.conf.value;
