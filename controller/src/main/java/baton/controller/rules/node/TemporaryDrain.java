package baton.controller.rules.node;

import baton.controller.model.Node;
import java.util.Arrays;

/** Drains that the leader ends by itself, in a cluster with agents. */
public enum TemporaryDrain {
  PODS("runs pods of Kubernetes"),
  GPUS("lacks GPUs: see baton agent status"),
  RELOAD("waits to reload slurm.conf"),
  LEAVING("is no longer a node: see baton agent status"),
  RESTORE("has not found the restored controller yet");

  private final String reason;

  TemporaryDrain(String reason) {
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }

  /** A reboot appends its own words to the reason. */
  public boolean isReasonOf(Node node) {
    return node.reason() != null && node.reason().startsWith(reason);
  }

  public static boolean isAnyReasonOf(Node node) {
    return Arrays.stream(values()).anyMatch(drain -> drain.isReasonOf(node));
  }
}
