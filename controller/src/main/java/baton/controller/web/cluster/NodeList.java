package baton.controller.web.cluster;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/nodes}: one page, in the cluster's node order.
 *
 * @param total how many nodes match, on all pages
 */
public record NodeList(int total, int offset, List<NodeRow> nodes) {}
