package baton.dist.top;

import baton.controller.explain.Explanation;
import baton.controller.web.cluster.NodeList;
import baton.controller.web.cluster.NodeRow;
import baton.controller.web.jobs.JobDetail;
import baton.controller.web.jobs.JobPage;
import baton.controller.web.jobs.JobRow;
import java.util.List;
import java.util.Optional;

/** What the controllers last said about a view. */
sealed interface Content {
  Content LOADING = new Notice("Loading...");

  /** A sentence in place of the view, such as a refusal. */
  record Notice(String text) implements Content {}

  record Job(JobDetail detail, Optional<Explanation> explanation) implements Content {}

  /** Some rows of a list. */
  sealed interface Rows<T> extends Content {
    int total();

    int offset();

    List<T> fetched();

    /** What identifies a row from one answer to the next. */
    String key(T row);

    default Optional<T> at(int index) {
      int local = index - offset();
      return local >= 0 && local < fetched().size()
          ? Optional.of(fetched().get(local))
          : Optional.empty();
    }

    default Optional<String> keyAt(int index) {
      return at(index).map(this::key);
    }

    default Optional<Integer> indexOf(String key) {
      int local = fetched().stream().map(this::key).toList().indexOf(key);
      return local < 0 ? Optional.empty() : Optional.of(offset() + local);
    }
  }

  record Jobs(JobPage page) implements Rows<JobRow> {
    @Override
    public int total() {
      return page.total();
    }

    @Override
    public int offset() {
      return page.offset();
    }

    @Override
    public List<JobRow> fetched() {
      return page.jobs();
    }

    /** The list in {@code 7_[4-9]} changes as tasks start and end. */
    @Override
    public String key(JobRow row) {
      return withoutTaskList(row);
    }

    static String withoutTaskList(JobRow row) {
      return row.id().replaceFirst("_\\[.*", "");
    }
  }

  record Nodes(NodeList list) implements Rows<NodeRow> {
    @Override
    public int total() {
      return list.total();
    }

    @Override
    public int offset() {
      return list.offset();
    }

    @Override
    public List<NodeRow> fetched() {
      return list.nodes();
    }

    @Override
    public String key(NodeRow row) {
      return row.name();
    }
  }
}
