package baton.dist.top;

import baton.controller.web.cluster.Capacity;
import baton.controller.web.cluster.ClusterSummary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** Draws a model as lines that fill the terminal exactly. Pure. */
final class Screen {
  private static final AttributedStyle ALERT = AttributedStyle.BOLD.foreground(AttributedStyle.RED);

  private Screen() {}

  static List<AttributedString> of(TopModel model) {
    Viewport viewport = model.viewport();
    List<AttributedString> lines = new ArrayList<>();
    lines.add(summary(model.cluster()));
    lines.addAll(body(model.pane(), viewport));
    List<AttributedString> footer = footer(model);
    // The footer wins on a tiny terminal: nobody may answer a question that is not shown.
    int above = Math.max(0, viewport.rows() - footer.size());
    while (lines.size() < above) {
      lines.add(AttributedString.EMPTY);
    }
    lines.subList(above, lines.size()).clear();
    lines.addAll(footer);
    return lines.stream()
        .limit(viewport.rows())
        .map(line -> Cells.fit(line, viewport.columns()))
        .toList();
  }

  private static AttributedString summary(ClusterSummary cluster) {
    String text =
        "  " + cluster.jobs().running() + " running, " + cluster.jobs().pending() + " pending";
    if (cluster.nodes() != null) {
      text += inUse("CPUs", cluster.nodes().cpus()) + inUse("GPUs", cluster.nodes().gpus());
    }
    return Cells.join(Cells.text(cluster.name(), AttributedStyle.BOLD), Cells.text(text));
  }

  private static String inUse(String name, Capacity capacity) {
    return capacity.total() == 0
        ? ""
        : " | " + capacity.allocated() + " of " + capacity.total() + " " + name + " in use";
  }

  /** A heading, and the rows or lines that are in view. */
  private static List<AttributedString> body(Pane pane, Viewport viewport) {
    if (pane.content() instanceof Content.Jobs jobs) {
      return list(Table.JOBS, jobs, pane, viewport);
    }
    if (pane.content() instanceof Content.Nodes nodes) {
      return list(Table.NODES, nodes, pane, viewport);
    }
    List<AttributedString> lines = new ArrayList<>();
    lines.add(heading(Cells.text(title(pane.view())), viewport));
    if (pane.content() instanceof Content.Job job) {
      JobText.lines(job, viewport).stream().skip(pane.top()).forEach(lines::add);
    } else if (pane.content() instanceof Content.Notice notice) {
      lines.addAll(JobText.wrapped(notice.text(), viewport));
    }
    return lines;
  }

  private static <T> List<AttributedString> list(
      Table<T> table, Content.Rows<T> rows, Pane pane, Viewport viewport) {
    List<AttributedString> fetched = table.lines(rows.fetched(), viewport.columns());
    List<AttributedString> lines = new ArrayList<>(List.of(heading(fetched.get(0), viewport)));
    int end = Math.min(rows.total(), pane.top() + viewport.bodyRows());
    for (int index = pane.top(); index < end; index++) {
      AttributedString line =
          rows.at(index).isPresent() ? fetched.get(1 + index - rows.offset()) : Cells.text("...");
      lines.add(index == pane.cursor() ? Cells.restyled(line, AttributedStyle.INVERSE) : line);
    }
    return lines;
  }

  private static AttributedString heading(AttributedString text, Viewport viewport) {
    return Cells.restyled(Cells.fit(text, viewport.columns()), AttributedStyle.BOLD.underline());
  }

  private static String title(View view) {
    if (view instanceof View.Queue queue) {
      return queue.mine() ? "My jobs" : "Queue";
    }
    if (view instanceof View.Tasks tasks) {
      return "Array " + tasks.array();
    }
    if (view instanceof View.NodeJobs jobs) {
      return "Jobs on " + jobs.node();
    }
    return view instanceof View.Job job ? "Job " + job.id() : "Nodes";
  }

  private static List<AttributedString> footer(TopModel model) {
    if (model.question().isPresent()) {
      Action action = model.question().get();
      List<AttributedString> lines = new ArrayList<>();
      lines.add(Cells.text(action.question(), ALERT));
      action.warning().map(Cells::text).ifPresent(lines::add);
      lines.add(Cells.text("y: yes   any other key: no"));
      return Collections.unmodifiableList(lines);
    }
    return List.of(status(model), Cells.text(keys(model.pane()), AttributedStyle.DEFAULT.faint()));
  }

  private static AttributedString status(TopModel model) {
    if (model.outage().isPresent()) {
      String outcome = model.message().map(text -> text + " ").orElse("");
      return Cells.text("Out of date; retrying. " + outcome + model.outage().get(), ALERT);
    }
    if (model.message().isPresent()) {
      return Cells.text(model.message().get(), AttributedStyle.BOLD);
    }
    Pane pane = model.pane();
    if (pane.content() instanceof Content.Rows<?> rows) {
      String place = rows.total() == 0 ? "none" : (pane.cursor() + 1) + " of " + rows.total();
      return Cells.text(title(pane.view()) + ": " + place);
    }
    return AttributedString.EMPTY;
  }

  private static String keys(Pane pane) {
    String leave = pane.parent().isPresent() ? "q back" : "q quit";
    if (pane.view() instanceof View.Nodes) {
      return leave + "  j k move  Enter jobs  Tab queue";
    }
    String actions = "c cancel  h hold  r release";
    return pane.view() instanceof View.Job
        ? leave + "  j k scroll  " + actions
        : leave + "  j k move  Enter open  " + actions + "  m mine  Tab nodes";
  }
}
