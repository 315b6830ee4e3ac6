package baton.agent.k3s;

import baton.controller.process.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Asks the K3s server of this machine. Blocks.
 *
 * @param program K3s, which has kubectl in it
 */
record Kubectl(String program) {
  private static final Map<String, String> ACCESS =
      Map.of("KUBECONFIG", "/etc/rancher/k3s/k3s.yaml");

  /** Runs a command, whose words are separated by spaces. */
  Programs.Result attempt(String command) throws IOException {
    List<String> words = new ArrayList<>(List.of(program, "kubectl"));
    words.addAll(List.of(command.split(" ", -1)));
    return Programs.run(ACCESS, words);
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String command) throws IOException {
    Programs.Result result = attempt(command);
    if (!result.succeeded()) {
      throw new IOException("kubectl " + command.replaceFirst(" -.*", "") + ": " + result.line());
    }
    return result.output();
  }

  boolean isReady() throws IOException {
    return attempt("get --raw /readyz --request-timeout=5s").succeeded();
  }

  List<KubeNode> nodes() throws IOException {
    return run("get nodes --no-headers -o custom-columns=" + KubeNode.COLUMNS)
        .lines()
        .filter(line -> !line.isBlank())
        .map(KubeNode::parse)
        .toList();
  }

  /** Machines with users' pods: not those of K3s itself, of daemon sets or of a node. */
  List<String> podNodes() throws IOException {
    String columns =
        "N:.spec.nodeName,K:.metadata.ownerReferences[0].kind,P:.status.phase,S:.metadata.namespace";
    return run("get pods -A --no-headers -o custom-columns=" + columns)
        .lines()
        .map(line -> line.strip().split("\\s+", -1))
        .filter(pod ->
            pod.length == 4 && !pod[0].equals(KubeNode.NONE) && !pod[3].equals("kube-system"))
        .filter(pod -> !pod[1].equals("DaemonSet") && !pod[1].equals("Node"))
        .filter(pod -> pod[2].equals("Running") || pod[2].equals("Pending"))
        .map(pod -> pod[0])
        .distinct()
        .sorted()
        .toList();
  }
}
