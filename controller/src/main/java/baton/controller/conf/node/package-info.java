/** Parses the node and partition lines of slurm.conf, and gres.conf. */
package baton.controller.conf.node;
