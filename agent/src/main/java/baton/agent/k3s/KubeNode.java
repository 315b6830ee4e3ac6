package baton.agent.k3s;

/**
 * A node of Kubernetes with the agent's labels, each {@link #NONE} where it is not set.
 *
 * @param job whether a job runs there: see {@link KubeNodes}
 * @param install which installation of its machine it belongs to
 * @param pods whether its roles let it run pods when the agent last looked
 */
record KubeNode(
    String name,
    boolean isCordoned,
    boolean isReady,
    boolean isTainted,
    String job,
    String install,
    String pods) {
  static final String NONE = "<none>";
  static final String JOB = "baton-job";
  static final String INSTALL = "baton-install";
  static final String PODS = "baton-pods";
  static final String COLUMNS =
      String.join(
          ",",
          "N:.metadata.name",
          "C:.spec.unschedulable",
          "R:.status.conditions[?(@.type==\"Ready\")].status",
          "T:.spec.taints[*].key",
          "J:.metadata.labels." + JOB,
          "I:.metadata.labels." + INSTALL,
          "P:.metadata.labels." + PODS);

  /** Reads a line that kubectl has printed with {@link #COLUMNS}. */
  static KubeNode parse(String line) {
    String[] words = line.strip().split("\\s+", -1);
    return new KubeNode(
        words[0],
        words[1].equals("true"),
        words[2].equals("True"),
        words[3].contains(K3sConf.TAINT_KEY),
        words[4],
        words[5],
        words[6]);
  }
}
