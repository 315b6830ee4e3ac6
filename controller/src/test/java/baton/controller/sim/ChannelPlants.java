package baton.controller.sim;

import baton.controller.dispatch.node.NodeChannel;
import baton.protocol.error.SlurmError;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.SuspendInternal;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Bugs on the way to the nodes. */
final class ChannelPlants {
  private static final long BASE_STATE = 0xff;

  private ChannelPlants() {}

  /** Sends as production does, but for what it changes. */
  private abstract static class Wrapped implements NodeChannel {
    final NodeChannel sound;

    Wrapped(NodeChannel sound) {
      this.sound = sound;
    }

    @Override
    public void sendToAll(
        List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
      nodes.forEach(node -> send(node, message, each));
    }
  }

  /** What ends a run that is queued again is not sent, and taken for done. */
  static final class LaunchNotFenced implements Plant {
    @Override
    public NodeChannel channel(NodeChannel sound, ControllerLife from) {
      return new Wrapped(sound) {
        @Override
        public void send(
            NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
          boolean again =
              message.type() == MessageType.REQUEST_TERMINATE_JOB
                  && (((KillJob) message.body()).jobState() & BASE_STATE) == 0;
          if (again) {
            from.after(0, () -> told.accept(node, done()));
          } else {
            sound.send(node, message, told);
          }
        }
      };
    }
  }

  private static SendOutcome done() {
    return reply(SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE);
  }

  private static SendOutcome reply(SlurmError error) {
    return new Replied(
        Release.V22_05,
        MessageType.RESPONSE_SLURM_RC,
        ReturnCode.builder().returnCode(error.wireNumber()).build(),
        Optional.empty());
  }

  /** What was left on a node that was given up is not ended when the node is back. */
  static final class AbortNotSent implements Plant {
    @Override
    public NodeChannel channel(NodeChannel sound, ControllerLife from) {
      return new Wrapped(sound) {
        @Override
        public void send(
            NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
          if (message.type() == MessageType.REQUEST_ABORT_JOB) {
            from.after(0, () -> told.accept(node, done()));
          } else {
            sound.send(node, message, told);
          }
        }
      };
    }
  }

  /** Orders to suspend, or else orders to resume, count as delivered and are never sent. */
  record OrderLost(boolean suspends) implements Plant {
    @Override
    public Set<Feature> needs() {
      return Set.of(Feature.PREEMPT);
    }

    @Override
    public NodeChannel channel(NodeChannel sound, ControllerLife from) {
      return new Wrapped(sound) {
        @Override
        public void send(
            NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
          if (message.body() instanceof SuspendInternal order
              && SuspendOrders.suspends(order) == suspends) {
            from.after(0, () -> told.accept(node, reply(SlurmError.SLURM_SUCCESS)));
          } else {
            sound.send(node, message, told);
          }
        }
      };
    }
  }

  static final class LostAnswerIsRefusal implements Plant {
    @Override
    public NodeChannel channel(NodeChannel sound, ControllerLife from) {
      return new Wrapped(sound) {
        @Override
        public void send(
            NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
          sound.send(
              node,
              message,
              (to, outcome) ->
                  told.accept(
                      to,
                      outcome instanceof SendFailure
                          ? new SendFailure(Reason.REFUSED, "as it seems")
                          : outcome));
        }
      };
    }
  }
}
