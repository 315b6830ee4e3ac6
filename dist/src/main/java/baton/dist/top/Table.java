package baton.dist.top;

import baton.controller.web.cluster.Capacity;
import baton.controller.web.cluster.NodeRow;
import baton.controller.web.jobs.JobRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;

/** The columns of a list. Each is as wide as its content, and the last takes the rest. */
record Table<T>(List<Column<T>> columns) {
  private static final int GAP = 2;
  private static final int WIDEST_COLUMN = 24;
  private static final int LEAST_OF_LAST = 28;

  /** Marks a column that even a narrow terminal shows. */
  private static final int ALWAYS = 0;

  static final Table<JobRow> JOBS =
      new Table<>(
          List.of(
              new Column<>("JOBID", ALWAYS, job -> Cells.text(job.id(), emphasis(job))),
              new Column<>("USER", 1, job -> Cells.text(job.user(), emphasis(job))),
              Column.of("NAME", ALWAYS, JobRow::name),
              new Column<>("STATE", ALWAYS, job -> Cells.state(job.state())),
              Column.of("PARTITION", 3, JobRow::partition),
              Column.of("TIME", 2, job -> Cells.duration(job.elapsedSeconds())),
              Column.of("LIMIT", 5, job -> Cells.limit(job.timeLimitSeconds())),
              Column.of("NODES", 4, job -> Long.toString(job.nodes())),
              Column.of("CPUS", 6, job -> Long.toString(job.cpus())),
              Column.of("NODELIST(REASON)", ALWAYS, Table::whereabouts)));

  static final Table<NodeRow> NODES =
      new Table<>(
          List.of(
              Column.of("NODE", ALWAYS, NodeRow::name),
              new Column<>("STATE", ALWAYS, node -> Cells.state(node.state())),
              Column.of("FREE CPUS", ALWAYS, node -> free(node.cpus(), Object::toString)),
              Column.of("FREE MEMORY", 2, node -> free(node.memoryMib(), Cells::memory)),
              Column.of("FREE GPUS", 1, node -> free(node.gpus(), Object::toString)),
              Column.of("PARTITIONS", 3, node -> String.join(",", node.partitions())),
              Column.of("REASON", ALWAYS, NodeRow::reason)));

  /**
   * @param dispensable where room is short, the column with the highest number goes first
   */
  record Column<T>(String title, int dispensable, Function<T, AttributedString> cell) {
    static <T> Column<T> of(String title, int dispensable, Function<T, String> text) {
      return new Column<>(title, dispensable, row -> Cells.text(text.apply(row)));
    }
  }

  private record Sized<T>(Column<T> column, int width) {}

  /** The heading, then a line for each row. */
  List<AttributedString> lines(List<T> rows, int width) {
    List<Sized<T>> shown = layOut(rows, width);
    List<AttributedString> lines = new ArrayList<>();
    lines.add(line(shown, column -> Cells.text(column.title())));
    rows.forEach(row -> lines.add(line(shown, column -> column.cell().apply(row))));
    return lines;
  }

  private List<Sized<T>> layOut(List<T> rows, int width) {
    List<Sized<T>> shown = new ArrayList<>();
    for (Column<T> column : columns.subList(0, columns.size() - 1)) {
      int widest =
          rows.stream().mapToInt(row -> column.cell().apply(row).columnLength()).max().orElse(0);
      shown.add(
          new Sized<>(column, Math.max(column.title().length(), Math.min(widest, WIDEST_COLUMN))));
    }
    for (int rank = columns.size(); rank > ALWAYS && rest(shown, width) < LEAST_OF_LAST; rank--) {
      int dropped = rank;
      shown.removeIf(sized -> sized.column().dispensable() == dropped);
    }
    shown.add(new Sized<>(columns.getLast(), Math.max(0, rest(shown, width))));
    return shown;
  }

  private int rest(List<Sized<T>> shown, int width) {
    return width - shown.stream().mapToInt(sized -> sized.width() + GAP).sum();
  }

  private AttributedString line(List<Sized<T>> shown, Function<Column<T>, AttributedString> cell) {
    AttributedStringBuilder line = new AttributedStringBuilder();
    for (Sized<T> sized : shown) {
      line.append(line.length() == 0 ? "" : " ".repeat(GAP));
      line.append(Cells.fit(cell.apply(sized.column()), sized.width()));
    }
    return line.toAttributedString();
  }

  private static AttributedStyle emphasis(JobRow job) {
    return job.own() ? AttributedStyle.BOLD : AttributedStyle.DEFAULT;
  }

  private static String whereabouts(JobRow job) {
    if (job.tasks() != null) {
      return "array: " + counts(job.tasks());
    }
    return job.reason() == null || job.state().equals("RUNNING")
        ? job.nodeList()
        : "(" + job.reason() + ")";
  }

  private static String counts(Map<String, Long> states) {
    return states.entrySet().stream()
        .map(state -> state.getValue() + " " + state.getKey().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  private static String free(Capacity capacity, Function<Long, String> text) {
    return capacity.total() == 0
        ? "-"
        : text.apply(capacity.free()) + "/" + text.apply(capacity.total());
  }
}
