package baton.controller.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.JobConsequence;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeConsequence;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Every way from a state to a state, in tables. What follows is told by letters; a dot is nothing,
 * and an exclamation mark stands where there is no such way.
 */
class LifecycleTest {
  private static final Map<Enum<?>, String> LETTERS =
      Map.of(
          JobConsequence.STARTS, "s",
          JobConsequence.ENDS, "e",
          JobConsequence.ENDED_WHEN_SUSPENDED, "w",
          JobConsequence.STOPS_OR_GOES_ON, "g",
          JobConsequence.NODES_CLEAN_UP, "n",
          JobConsequence.COUNTS, "c",
          NodeConsequence.IS_IDLE_ANEW, "i",
          NodeConsequence.LOSES_JOBS, "j",
          NodeConsequence.IS_LEFT_ALONE, "a");

  @Test
  void jobs() {
    assertEquals(
        """
                      PEND RUNN SUSP COMP CANC FAIL TIME NODE PREE BOOT DEAD OUT_
        PENDING       .    sc   !    sec  sec  sec  sec  sec  sec  sec  sec  sec
        RUNNING       enc  .    g    enc  enc  enc  enc  enc  enc  enc  enc  enc
        SUSPENDED     wnc  g    .    wnc  wnc  wnc  wnc  wnc  wnc  wnc  wnc  wnc
        COMPLETE      .    !    !    .    !    !    !    !    !    !    !    !
        CANCELLED     .    !    !    !    .    !    !    !    !    !    !    !
        FAILED        .    !    !    !    !    .    !    !    !    !    !    !
        TIMEOUT       .    !    !    !    !    !    .    !    !    !    !    !
        NODE_FAIL     .    !    !    !    !    !    !    .    !    !    !    !
        PREEMPTED     .    !    !    !    !    !    !    !    .    !    !    !
        BOOT_FAIL     .    !    !    !    !    !    !    !    !    .    !    !
        DEADLINE      .    !    !    !    !    !    !    !    !    !    .    !
        OUT_OF_MEMORY .    !    !    !    !    !    !    !    !    !    !    .
        """,
        jobTable(0, JobState.values()));
  }

  @Test
  void jobsThatWereRequeuedWhileNodesStillCleanUp() {
    assertEquals(
        """
                      PEND RUNN SUSP COMP CANC FAIL TIME NODE PREE BOOT DEAD OUT_
        PENDING       .    !    !    c    c    c    c    .    c    c    sec  c
        """,
        jobTable(JobFlag.COMPLETING.bit(), JobState.PENDING));
  }

  @Test
  void nodes() {
    assertEquals(
        """
                      UNKN DOWN IDLE ALLO ERRO MIXE FUTU
        UNKNOWN       !    j    i    !    !    !    !
        DOWN          !    j    i    !    !    !    a
        IDLE          !    j    i    !    !    !    a
        ALLOCATED     !    j    !    !    !    !    !
        ERROR         !    j    !    !    !    !    !
        MIXED         !    j    !    !    !    !    !
        FUTURE        !    j    i    !    !    !    !
        """,
        table(NodeState.values(), NodeState.values(), LifecycleTest::node));
  }

  private static String jobTable(long flags, JobState... from) {
    return table(from, JobState.values(), (state, to) -> job(state, flags, to));
  }

  private static Collection<JobConsequence> job(JobState from, long flags, JobState to) {
    Job job = Job.builder().id(JobId.of(1)).state(from).stateFlags(flags).build();
    return JobLifecycle.consequences(job, to);
  }

  private static Collection<NodeConsequence> node(NodeState from, NodeState to) {
    Node node = Node.builder().name(NodeName.of("n1")).baseState(from).build();
    return List.of(NodeLifecycle.consequence(node, to));
  }

  private static <S extends Enum<S>> String table(
      S[] from, S[] to, BiFunction<S, S, Collection<? extends Enum<?>>> way) {
    StringBuilder text = new StringBuilder(" ".repeat(13));
    for (S state : to) {
      text.append(String.format(" %-4.4s", state));
    }
    for (S state : from) {
      text.append(String.format("%n%-13s", state));
      for (S next : to) {
        text.append(String.format(" %-4s", letters(() -> way.apply(state, next))));
      }
    }
    return text.toString().replaceAll(" +(?=\n|$)", "") + "\n";
  }

  private static String letters(Supplier<Collection<? extends Enum<?>>> way) {
    try {
      String letters = way.get().stream().map(LETTERS::get).collect(Collectors.joining());
      return letters.isEmpty() ? "." : letters;
    } catch (IllegalStateException noSuchWay) {
      return "!";
    }
  }
}
