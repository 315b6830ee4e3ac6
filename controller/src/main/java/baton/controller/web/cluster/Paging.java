package baton.controller.web.cluster;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.web.ApiError;
import java.util.List;

/** The part of a list that the parameters {@code offset} and {@code limit} ask for. */
record Paging(int offset, int limit) {
  private static final int DEFAULT_LIMIT = 1000;
  private static final int HIGHEST_LIMIT = 10_000;

  static Paging of(HttpRequest request) {
    return new Paging(
        number(request, "offset", 0, Integer.MAX_VALUE),
        number(request, "limit", DEFAULT_LIMIT, HIGHEST_LIMIT));
  }

  <T> List<T> of(List<T> all) {
    return all.stream().skip(offset).limit(limit).toList();
  }

  /** A parameter from 0 to {@code most}. */
  static int number(HttpRequest request, String name, int otherwise, int most) {
    String text = request.parameter(name).orElse(Integer.toString(otherwise));
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > most) {
      throw new ApiError(
          HttpAnswer.BAD_REQUEST, name + " must be a number from 0 to " + most + ".");
    }
    return Integer.parseInt(text);
  }
}
