/** Shared types of the Raft group: its members, settings, vote counting and network interface. */
package baton.controller.replication.group;
