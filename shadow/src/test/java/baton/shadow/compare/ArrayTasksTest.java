package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ArrayTasksTest {
  @Test
  void manyArraysShareOneBound() {
    BitString tasks = BitString.ofIndices(300, IntStream.range(0, 300).toArray());
    List<Job> arrays =
        IntStream.rangeClosed(1, 500)
            .mapToObj(JobId::of)
            .map(id ->
                Job.builder()
                    .id(id)
                    .arrayJobId(id)
                    .state(JobState.PENDING)
                    .arrayPendingTasks(tasks)
                    .build())
            .toList();
    assertEquals(400, new ArrayTasks().apart(arrays.subList(0, 2)).size());
    assertEquals(50_000, new ArrayTasks().apart(arrays).size());
  }
}
