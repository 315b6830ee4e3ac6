/** Typed settings: the only readers of the raw text of slurm.conf in the replicated state. */
package baton.controller.rules.setting;
