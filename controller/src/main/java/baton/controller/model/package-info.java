/**
 * The immutable cluster state; {@code ClusterState} is its root. The records are generated from
 * {@code src/main/schema/model}.
 */
package baton.controller.model;
