package baton.controller.web.cluster;

import baton.controller.web.ApiCall;
import java.util.List;

/** The part of a list that the parameters {@code offset} and {@code limit} ask for. */
record Paging(int offset, int limit) {
  private static final int DEFAULT_LIMIT = 1000;
  private static final int HIGHEST_LIMIT = 10_000;

  static Paging of(ApiCall call) {
    return new Paging(
        call.number("offset", 0, Integer.MAX_VALUE),
        call.number("limit", DEFAULT_LIMIT, HIGHEST_LIMIT));
  }

  <T> List<T> of(List<T> all) {
    return all.stream().skip(offset).limit(limit).toList();
  }
}
