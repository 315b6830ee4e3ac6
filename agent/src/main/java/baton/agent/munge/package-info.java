/** Installs the cluster's munge key, and rotates it without rejecting valid credentials. */
package baton.agent.munge;
