package baton.agent.mesh;

import baton.controller.clock.Background;
import baton.controller.model.machine.MachineName;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** Asks machines over the mesh whether they are there: some in each round, in turn. */
final class Probes implements AutoCloseable {
  private static final int AT_ONCE = 32;
  private static final int REMEMBERED = 10;
  private static final int LOST = 3;
  private static final int ANSWER_MILLIS = 1000;

  private final ExecutorService threads = Background.threads("probe");
  private final Map<MachineName, Deque<Boolean>> answers = new HashMap<>();

  /** Asks the next few. */
  void round(Map<MachineName, String> addresses) {
    answers.keySet().retainAll(addresses.keySet());
    List<MachineName> turn = new ArrayList<>(addresses.keySet());
    Collections.shuffle(turn);
    Map<MachineName, Future<Boolean>> asked = new TreeMap<>();
    for (MachineName name : turn.subList(0, Math.min(AT_ONCE, turn.size()))) {
      String address = addresses.get(name);
      asked.put(name, threads.submit(() -> answers(address)));
    }
    asked.forEach((name, answer) -> note(name, isTrue(answer)));
  }

  private static boolean answers(String address) throws IOException {
    return InetAddress.getByName(address).isReachable(ANSWER_MILLIS);
  }

  private static boolean isTrue(Future<Boolean> answer) {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException unreachable) {
      return false;
    }
  }

  private void note(MachineName name, boolean answered) {
    Deque<Boolean> last = answers.computeIfAbsent(name, one -> new ArrayDeque<>());
    last.addFirst(answered);
    if (last.size() > REMEMBERED) {
      last.removeLast();
    }
  }

  /** Those that did not answer the last few times. */
  List<String> lost() {
    List<String> lost = new ArrayList<>();
    answers.forEach((name, last) -> {
      if (last.size() >= LOST && last.stream().limit(LOST).noneMatch(one -> one)) {
        lost.add(name.value());
      }
    });
    Collections.sort(lost);
    return lost;
  }

  /** Of what was asked of machines that answer at all, how much was not, in percent. */
  long lossPercent() {
    List<String> lost = lost();
    List<Boolean> all =
        answers.entrySet().stream()
            .filter(entry -> !lost.contains(entry.getKey().value()))
            .map(Map.Entry::getValue)
            .flatMap(Collection::stream)
            .toList();
    long missing = all.stream().filter(one -> !one).count();
    return all.isEmpty() ? 0 : missing * 100 / all.size();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
