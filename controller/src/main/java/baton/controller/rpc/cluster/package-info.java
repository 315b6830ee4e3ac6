/** Handlers for requests about the cluster, its nodes, partitions and reservations. */
package baton.controller.rpc.cluster;
