package baton.dist.top;

import baton.controller.web.jobs.JobRow;
import java.util.Optional;

/**
 * A view with its content and the user's place in it.
 *
 * @param cursor the selected row of a list
 * @param top the first row or line on the screen
 * @param parent the pane that it was opened from
 */
record Pane(View view, Content content, int cursor, int top, Optional<Pane> parent) {
  static Pane of(View view) {
    return new Pane(view, Content.LOADING, 0, 0, Optional.empty());
  }

  Pane open(View inner) {
    return new Pane(inner, Content.LOADING, 0, 0, Optional.of(this));
  }

  /** Moves the cursor of a list, or scrolls a job's text. */
  Pane moved(long by, Viewport viewport) {
    int height = viewport.bodyRows();
    if (content instanceof Content.Rows<?> rows) {
      int to = within(cursor + by, 0, rows.total() - 1);
      int first = within(within(top, to - height + 1, to), 0, rows.total() - height);
      return new Pane(view, content, to, first, parent);
    }
    if (content instanceof Content.Job job) {
      int last = JobText.lines(job, viewport).size() - height;
      return new Pane(view, content, 0, within(top + by, 0, last), parent);
    }
    return this;
  }

  /** The cursor stays on its job or node when rows come and go. */
  Pane refreshed(Content fresh, Viewport viewport) {
    int to = cursor;
    if (content instanceof Content.Rows<?> old && fresh instanceof Content.Rows<?> rows) {
      to = old.keyAt(cursor).flatMap(rows::indexOf).orElse(cursor);
    }
    return new Pane(view, fresh, to, top, parent).moved(0, viewport);
  }

  /** The job that an action would apply to. */
  Optional<JobRow> job() {
    if (content instanceof Content.Job shown) {
      return Optional.of(shown.detail().job());
    }
    return content instanceof Content.Jobs jobs ? jobs.at(cursor) : Optional.empty();
  }

  private static int within(long value, int least, int most) {
    return (int) Math.max(least, Math.min(value, most));
  }
}
