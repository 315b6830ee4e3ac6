package baton.controller.conf.node;

/**
 * The state that slurm.conf gives a node, by its NodeName line and its DownNodes lines.
 *
 * @param reason null if no line gives one
 */
public record InitialState(ConfiguredNodeState state, String reason) {

  /** What a NodeName line says by itself. */
  public static InitialState of(NodeLine line) {
    return new InitialState(line.state(), line.reason());
  }

  /** State=UNKNOWN only sets the reason. Source: 22.05-26.05 src/slurmctld/read_config.c. */
  InitialState under(DownNodesLine line) {
    return new InitialState(
        line.state() == ConfiguredNodeState.UNKNOWN ? state : line.state(), line.reason());
  }
}
