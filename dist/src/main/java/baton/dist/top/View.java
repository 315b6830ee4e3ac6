package baton.dist.top;

/** What the user looks at. */
sealed interface View {
  /** The queue, or only the user's own jobs. */
  record Queue(boolean mine) implements View {}

  record Tasks(String array) implements View {}

  record Nodes() implements View {}

  record NodeJobs(String node) implements View {}

  record Job(String id) implements View {}
}
