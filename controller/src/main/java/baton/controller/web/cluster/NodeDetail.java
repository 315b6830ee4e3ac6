package baton.controller.web.cluster;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/nodes/{name}}. What is unknown is null.
 *
 * @param jobs those that the viewer may see
 */
public record NodeDetail(
    NodeRow node,
    Long reasonTime,
    String reservation,
    String features,
    String gres,
    String comment,
    Double load,
    Long bootTime,
    String slurmdVersion,
    List<JobOnNode> jobs) {

  /** A job, and what it holds on this node. */
  public record JobOnNode(
      String id,
      String name,
      String user,
      String state,
      long cpus,
      long memoryMib,
      long gpus,
      Long endTime) {}
}
