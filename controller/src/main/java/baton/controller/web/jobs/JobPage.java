package baton.controller.web.jobs;

import java.util.List;
import java.util.Map;

/**
 * The answer to {@code GET /api/v1/jobs}.
 *
 * @param now the controller's time, in epoch seconds
 * @param stale true if jobs have changed since this list was made; ask again in a second
 * @param total the number of rows on all pages
 * @param states the number of jobs in each state that match all filters but that by state. Each
 *     task of an array counts
 */
public record JobPage(
    long now,
    boolean stale,
    int total,
    int offset,
    int limit,
    Map<String, Long> states,
    List<JobRow> jobs) {}
