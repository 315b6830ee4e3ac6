package baton.controller.web.metrics;

import baton.protocol.message.MessageType;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.message.StatisticsResponse;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What {@code sdiag} shows: the leader's counters.
 *
 * @param byType requests by message type
 * @param byUser requests by user
 */
record Diagnostics(SchedulingStatistics scheduling, List<Requests> byType, List<Requests> byUser) {
  static final double MICROS_PER_SECOND = 1e6;

  /**
   * Requests of one type or user.
   *
   * @param id the type's number or the user's id
   */
  record Requests(long id, String name, long count, long micros) {
    long meanMicros() {
      return mean(micros, count);
    }
  }

  static Diagnostics of(StatisticsResponse response, Release release, Function<Uid, String> names) {
    Map<Integer, String> typeNames = new HashMap<>();
    for (MessageType type : MessageType.values()) {
      if (type.isSpoken(release)) {
        typeNames.put(type.number(release), type.name());
      }
    }
    List<Requests> types = new ArrayList<>();
    for (int i = 0; i < response.rpcTypeCount(); i++) {
      int id = response.rpcTypeIds().get(i);
      String name = typeNames.getOrDefault(id, Integer.toString(id));
      types.add(
          new Requests(id, name, response.rpcTypeCounts().get(i), response.rpcTypeTimes().get(i)));
    }
    List<Requests> users = new ArrayList<>();
    for (int i = 0; i < response.rpcUserCount(); i++) {
      long id = response.rpcUserIds().get(i);
      String name = names.apply(Uid.of(id));
      users.add(
          new Requests(id, name, response.rpcUserCounts().get(i), response.rpcUserTimes().get(i)));
    }
    return new Diagnostics(response.scheduling(), types, users);
  }

  static long mean(long sum, long count) {
    return count == 0 ? 0 : sum / count;
  }
}
