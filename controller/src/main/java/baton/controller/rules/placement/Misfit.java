package baton.controller.rules.placement;

import baton.protocol.error.SlurmError;
import java.util.Arrays;
import java.util.Optional;

/** Why a placement failed. */
public enum Misfit {
  /** The request contradicts the topology, whatever is free. */
  IMPOSSIBLE(null, null),
  /** The topology or method does not support the job's task distribution. */
  UNSUPPORTED(null, null),
  /** The nodes suffice, but span more leaves than {@code --switches} allows. */
  TOO_MANY_SWITCHES(null, null),
  NO_SWITCH(
      SlurmError.ESLURM_TOPO_INSUFFICIENT_RESOURCES, "Insufficient resources in topology unit"),
  NO_BLOCK(SlurmError.ESLURM_TOPO_NO_FIT, "No suitable topology unit found"),
  NO_BLOCK_FOR_SEGMENT(
      SlurmError.ESLURM_TOPO_SEGMENT_NO_FIT, "No suitable topology unit found for segment"),
  REQUIRED_NODES(
      SlurmError.ESLURM_TOPO_REQ_NODES_NO_MATCH_TOPO, "Required nodes do not fit topology"),
  /** The chosen switch or block had too little. */
  SHORTAGE(
      SlurmError.ESLURM_TOPO_INSUFFICIENT_RESOURCES, "Insufficient resources in topology unit"),
  /** The job reached its node limit before it had its CPUs or generic resources. */
  NODE_LIMIT(
      SlurmError.ESLURM_TOPO_MAX_NODE_LIMIT,
      "Exceeded maximum node limit during topology allocation");

  private final SlurmError error;
  private final String text;

  Misfit(SlurmError error, String text) {
    this.error = error;
    this.text = text;
  }

  /** The pending reason that users see from 26.05; null for plain {@code Resources}. */
  public String text() {
    return text;
  }

  /** The error for an immediate allocation that would wait with this {@link #text}. */
  public static Optional<SlurmError> errorOf(String text) {
    return Arrays.stream(values())
        .filter(one -> text != null && text.equals(one.text))
        .map(one -> one.error)
        .findFirst();
  }

  /** True if the placement may succeed without the smallest nodes. */
  public boolean blamesSmallNodes() {
    return this == SHORTAGE || this == NODE_LIMIT;
  }

  /** The result of a placement that has taken all it can; null if that is enough. */
  static Misfit of(Demand<?> demand) {
    if (demand.hasMinimum()) {
      return null;
    }
    return demand.nodesLeft() <= 0 ? NODE_LIMIT : SHORTAGE;
  }
}
