/** auth/slurm and cred/slurm: JSON web tokens signed with the cluster's shared key (ADR 0073). */
package baton.controller.auth.slurm;
