package baton.controller.rules.placement;

/** Why a placement failed. */
public enum Misfit {
  /** The request contradicts the topology, whatever is free. */
  IMPOSSIBLE(null),
  /** The topology does not support the job's task distribution. */
  UNSUPPORTED(null),
  /** The nodes suffice, but span more leaves than {@code --switches} allows. */
  TOO_MANY_SWITCHES(null),
  NO_SWITCH("Insufficient resources in topology unit"),
  NO_BLOCK("No suitable topology unit found"),
  NO_BLOCK_FOR_SEGMENT("No suitable topology unit found for segment"),
  REQUIRED_NODES("Required nodes do not fit topology"),
  /** The chosen switch or block had too little. */
  SHORTAGE("Insufficient resources in topology unit"),
  /** The job reached its node limit before it had its CPUs or generic resources. */
  NODE_LIMIT("Exceeded maximum node limit during topology allocation");

  private final String text;

  Misfit(String text) {
    this.text = text;
  }

  /** The pending reason that users see from 26.05; null for plain {@code Resources}. */
  public String text() {
    return text;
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
