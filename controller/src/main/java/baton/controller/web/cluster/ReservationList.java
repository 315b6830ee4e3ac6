package baton.controller.web.cluster;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/reservations}: one page, the earliest first.
 *
 * @param time the controller's clock
 * @param total how many the viewer may see, on all pages
 */
public record ReservationList(long time, int total, int offset, List<Row> reservations) {
  /**
   * A reservation. What it does not name is null.
   *
   * @param repeats when it starts again within the next week
   * @param flags in lower case, such as {@code maintenance}
   * @param nodes a host list
   */
  public record Row(
      String name,
      long startTime,
      long endTime,
      List<Long> repeats,
      List<String> flags,
      String nodes,
      long nodeCount,
      String partition,
      String users,
      String groups,
      String accounts,
      String licenses,
      String comment) {}
}
