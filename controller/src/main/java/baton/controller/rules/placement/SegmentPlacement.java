package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.controller.rules.gres.GresRequest;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;

/** A placement that keeps a job, or each of its segments, within one of some groups of nodes. */
public interface SegmentPlacement extends Placement {
  /** The places of each group's nodes, for a segment of this size. Callers must not change them. */
  List<int[]> groups(int segmentSize);

  /** The size of a job's segments. Without any, the whole job counts as one. */
  static int segmentSize(JobRequest request, int nodes) {
    return request.segmentSize() == 0 ? nodes : Math.min(nodes, request.segmentSize());
  }

  /** False if the release refuses so many segments, because the job's GRES do not divide evenly. */
  static boolean dividesGres(JobRequest request, int segments, Release release) {
    return segments <= 1
        || !Behaviour.SEGMENTS_DIVIDE_GRES.in(release)
        || GresRequest.of(request).needs().stream().allMatch(need -> need.perJob() % segments == 0);
  }
}
