/** Runs Kubernetes beside Slurm: configures K3s servers and agents over the mesh. */
package baton.agent.k3s;
