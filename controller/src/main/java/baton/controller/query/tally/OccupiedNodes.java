package baton.controller.query.tally;

import java.util.Map;

/** How many different nodes have active jobs: in all, by user name and by account. */
public record OccupiedNodes(int all, Map<String, Integer> byUser, Map<String, Integer> byAccount) {}
