/** Runs site programs on the leader, such as PrologSlurmctld, MailProg and SuspendProgram. */
package baton.controller.dispatch.script;
