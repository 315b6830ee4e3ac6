package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import java.util.List;

/** A placement that keeps a job, or each of its segments, within one of some groups of nodes. */
public interface SegmentPlacement extends Placement {
  /** The places of each group's nodes, for a segment of this size. Callers must not change them. */
  List<int[]> groups(int segmentSize);

  /** The size of a job's segments. Without any, the whole job counts as one. */
  static int segmentSize(JobRequest request, int nodes) {
    return request.segmentSize() == 0 ? nodes : Math.min(nodes, request.segmentSize());
  }
}
