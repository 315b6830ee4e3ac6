/** Bootstraps a controller group, and adds, removes and replaces its members. */
package baton.controller.replication.membership;
