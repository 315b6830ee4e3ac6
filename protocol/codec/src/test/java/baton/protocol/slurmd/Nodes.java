package baton.protocol.slurmd;

import baton.protocol.message.MessageType;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * All nodes of the process, n1, n2 and so on. What they know belongs to one thread, which runs what
 * is given to {@link #execute} and {@link #later}.
 */
final class Nodes implements AutoCloseable {
  private static final Duration FIRST_REPETITION = Duration.ofSeconds(1);

  private final NodeModel model;
  private final Witness witness;
  private final Reports reports;
  private final Map<String, Slurmd> byName = new LinkedHashMap<>();
  private final Set<Slurmd> unknown = new HashSet<>();
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, work -> new Thread(work, "nodes"));

  Nodes(
      int count,
      NodeModel model,
      Witness witness,
      SlurmClient client,
      List<InetSocketAddress> controllers) {
    this.model = model;
    this.witness = witness;
    this.reports = new Reports(client, controllers, model.release(), this);
    for (int number = 1; number <= count; number++) {
      Slurmd slurmd = new Slurmd("n" + number, this);
      byName.put(slurmd.name(), slurmd);
    }
    thread.setRemoveOnCancelPolicy(true);
  }

  /** All start at once. */
  void start() {
    execute(() -> {
      unknown.addAll(byName.values());
      byName.values().forEach(slurmd -> slurmd.register(FIRST_REPETITION));
    });
  }

  NodeModel model() {
    return model;
  }

  Witness witness() {
    return witness;
  }

  Reports reports() {
    return reports;
  }

  /** A controller has taken the registration. */
  void registered(Slurmd slurmd) {
    witness.count(Witness.Event.REGISTRATIONS);
    if (unknown.remove(slurmd) && unknown.isEmpty()) {
      System.err.println("all " + byName.size() + " nodes have registered");
    }
  }

  /**
   * What one node, and those that it was told to pass the message on to, answer: in the order
   * asked, each as if it had been asked itself; empty for a node that is not here or says nothing.
   */
  List<Optional<Message>> answers(
      InetAddress asked, List<String> behind, MessageType type, Object body) {
    List<Optional<Message>> answers = new ArrayList<>(1 + behind.size());
    answers.add(answer("n" + NodeModel.number(asked), type, body));
    behind.forEach(name -> answers.add(answer(name, type, body)));
    return answers;
  }

  private Optional<Message> answer(String name, MessageType type, Object body) {
    Slurmd slurmd = byName.get(name);
    return slurmd == null ? Optional.empty() : slurmd.answer(type, body);
  }

  void execute(Runnable work) {
    thread.execute(guarded(work));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // what fails is shown
  void later(Duration wait, Runnable work) {
    timer(wait, work);
  }

  /** As {@link #later}, for what may be called off. */
  Future<?> timer(Duration wait, Runnable work) {
    return thread.schedule(guarded(work), wait.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Runnable guarded(Runnable work) {
    return () -> {
      try {
        work.run();
      } catch (RuntimeException fault) {
        // shown, and the others go on
        Thread self = Thread.currentThread();
        self.getUncaughtExceptionHandler().uncaughtException(self, fault);
      }
    };
  }

  /** What is under way stays as it is. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
