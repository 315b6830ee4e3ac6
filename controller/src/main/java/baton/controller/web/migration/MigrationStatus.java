package baton.controller.web.migration;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The answer of {@code GET /api/v1/migration}.
 *
 * @param phase {@code standby}, {@code importing}, {@code active}, {@code closing} or {@code
 *     handed_back}
 * @param summary where the cluster stands, in a sentence
 * @param quorum false if the phase may be out of date
 * @param mover who is moving the cluster now; null if nobody is
 * @param shadow null if there is no report of this cluster; {@code shadowProblem} then says why
 * @param takeover empty if the cluster began on Baton
 */
public record MigrationStatus(
    long time,
    String phase,
    String summary,
    boolean quorum,
    String mover,
    ShadowFindings shadow,
    String shadowProblem,
    List<Step> takeover,
    List<Step> handback) {

  /** How far a step is. At most one step is {@code next} or {@code running}. */
  public enum Progress {
    /** The state shows that it is done. */
    @JsonProperty("done")
    DONE,
    /** The cluster is beyond it, but nothing records whether it was done. */
    @JsonProperty("passed")
    PASSED,
    @JsonProperty("running")
    RUNNING,
    @JsonProperty("next")
    NEXT,
    @JsonProperty("later")
    LATER
  }

  /**
   * One step.
   *
   * @param commands for root to run, in this order
   */
  public record Step(String title, Progress progress, String detail, List<String> commands) {}
}
