package baton.protocol.net.client;

import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.net.frame.ForwardSection;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.ReturnItem;
import baton.protocol.type.Release;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * Sends one message to many nodes through Slurm's forwarding tree: to the heads of its branches,
 * which pass it on and gather the answers.
 *
 * <p>Nodes of one release make a tree of their own, so that each is spoken to in its release. Nodes
 * that others cannot look up are sent to directly, and so are those that a head told nothing of: a
 * node may see a message twice. What slurmd obeys without a word goes to each node directly, as
 * from slurmctld: a head would wait in vain for those behind it. Any thread may call.
 */
public final class NodeTree {
  private static final Set<MessageType> UNANSWERED =
      EnumSet.of(
          MessageType.REQUEST_JOB_NOTIFY,
          MessageType.REQUEST_REBOOT_NODES,
          MessageType.REQUEST_RECONFIGURE,
          MessageType.REQUEST_RECONFIGURE_WITH_CONFIG,
          MessageType.REQUEST_RUN_POWER_ACTION,
          MessageType.REQUEST_SHUTDOWN);

  private final SlurmClient client;

  public NodeTree(SlurmClient client) {
    this.client = client;
  }

  /**
   * Sends and reports node by node.
   *
   * @param nodes the nodes; a node is named once
   * @param each called once for every node, as its outcome becomes known, on a network thread that
   *     it must not hold up
   * @return done when the last outcome is told
   */
  public CompletionStage<Void> send(
      List<NodeTarget> nodes,
      Message message,
      TreeOptions options,
      BiConsumer<NodeTarget, SendOutcome> each) {
    Delivery delivery = new Delivery(message, options, each, nodes.size());
    Map<Release, List<NodeTarget>> byRelease = new EnumMap<>(Release.class);
    for (NodeTarget node : nodes) {
      if (node.findable() && !UNANSWERED.contains(message.type())) {
        byRelease.computeIfAbsent(node.release(), release -> new ArrayList<>()).add(node);
      } else {
        delivery.direct(node);
      }
    }
    byRelease.values().forEach(delivery::tree);
    return delivery.done;
  }

  /** As {@link #send}, with all outcomes at the end, by node name. */
  public CompletionStage<Map<String, SendOutcome>> sendAll(
      List<NodeTarget> nodes, Message message, TreeOptions options) {
    Map<String, SendOutcome> outcomes = new ConcurrentHashMap<>();
    return send(nodes, message, options, (node, outcome) -> outcomes.put(node.name(), outcome))
        .thenApply(done -> Collections.unmodifiableMap(new HashMap<>(outcomes)));
  }

  /** One message on its way. */
  private final class Delivery {
    private final Message message;
    private final TreeOptions options;
    private final BiConsumer<NodeTarget, SendOutcome> each;
    private final AtomicInteger left;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    Delivery(
        Message message, TreeOptions options, BiConsumer<NodeTarget, SendOutcome> each, int nodes) {
      this.message = message;
      this.options = options;
      this.each = each;
      this.left = new AtomicInteger(nodes);
      if (nodes == 0) {
        done.complete(null);
      }
    }

    void direct(NodeTarget node) {
      client
          .send(node.address(), node.release(), message, sendOptions(options.timeout()))
          .thenAccept(outcome -> told(node, outcome));
    }

    void tree(List<NodeTarget> nodes) {
      int depth = ForwardTree.depth(nodes.size(), options.treeWidth());
      for (List<NodeTarget> branch : ForwardTree.branches(nodes, options.treeWidth())) {
        if (branch.size() == 1) {
          direct(branch.get(0));
        } else {
          branch(branch.get(0), branch.subList(1, branch.size()), depth);
        }
      }
    }

    private void branch(NodeTarget head, List<NodeTarget> behind, int depth) {
      Release release = head.release();
      Duration timeout = options.timeout();
      int width = options.treeWidth();
      ForwardSection forward =
          new ForwardSection(
              behind.stream().map(NodeTarget::name).toList(),
              width,
              depth,
              ForwardTree.headerTimeout(release, depth, timeout));
      Duration wait = ForwardTree.patience(release, behind.size(), width, depth, timeout);
      InetSocketAddress address = head.address();
      client
          .exchange(address, release, message, Optional.of(forward), sendOptions(wait))
          .thenAccept(result -> gathered(head, behind, result));
    }

    private void gathered(NodeTarget head, List<NodeTarget> behind, Exchange.Result result) {
      told(head, result.outcome());
      Map<String, ReturnItem> items = new HashMap<>();
      for (ReturnItem item : result.gathered()) {
        items.put(item.nodeName(), item);
      }
      for (NodeTarget node : behind) {
        ReturnItem item = items.get(node.name());
        // A slurmd that has not reloaded slurm.conf does not know the newest nodes.
        if (item == null
            || item.errorCode() == SlurmError.SLURM_UNKNOWN_FORWARD_ADDR.wireNumber()) {
          direct(node);
        } else {
          told(node, outcome(head, item));
        }
      }
    }

    private SendOutcome outcome(NodeTarget head, ReturnItem item) {
      if (item.type().isEmpty()) {
        return new SendFailure(
            Reason.NOT_FORWARDED, "error " + item.errorCode() + " behind " + head.name());
      }
      return new Replied(head.release(), item.type().get(), item.body(), Optional.empty());
    }

    private void told(NodeTarget node, SendOutcome outcome) {
      try {
        each.accept(node, outcome);
      } finally {
        if (left.decrementAndGet() == 0) {
          done.complete(null);
        }
      }
    }

    private SendOptions sendOptions(Duration timeout) {
      boolean answered = !UNANSWERED.contains(message.type());
      return new SendOptions(timeout, options.audience(), options.digest(), answered, false);
    }
  }
}
