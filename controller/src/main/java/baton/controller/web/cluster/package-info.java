/**
 * The API's views of the cluster's resources: its summary, partitions, nodes and reservations. All
 * viewers share one {@link baton.controller.web.cluster.Census}, and each sees a part of it.
 */
package baton.controller.web.cluster;
