/** Keeps a model of the cluster up to date from a live slurmctld, with a bounded load on it. */
package baton.shadow.follow;
