package baton.dist.top;

import baton.controller.web.cluster.ClusterSummary;
import baton.controller.web.jobs.JobRow;
import java.util.Optional;

/**
 * All that is on the screen, and how keys and answers change it. Pure.
 *
 * @param question an action that awaits the user's answer
 * @param message the outcome of the last action, until the next key
 * @param outage why the content is out of date
 */
record TopModel(
    Viewport viewport,
    ClusterSummary cluster,
    Pane pane,
    Optional<Action> question,
    Optional<String> message,
    Optional<String> outage) {

  /**
   * The result of an event.
   *
   * @param confirmed an action to carry out now
   */
  record Step(TopModel model, Optional<Action> confirmed, boolean quits) {
    static Step to(TopModel model) {
      return new Step(model, Optional.empty(), false);
    }
  }

  static TopModel of(Viewport viewport, ClusterSummary cluster, View view) {
    return new TopModel(
        viewport, cluster, Pane.of(view), Optional.empty(), Optional.empty(), Optional.empty());
  }

  Query query() {
    return Query.around(pane.view(), pane.cursor(), viewport.bodyRows());
  }

  /** Only {@code y} confirms a question. Any other key withdraws it and does nothing else. */
  Step press(Key key) {
    TopModel calm =
        new TopModel(viewport, cluster, pane, Optional.empty(), Optional.empty(), outage);
    if (key == Key.QUIT || (key == Key.BACK && question.isEmpty() && pane.parent().isEmpty())) {
      return new Step(calm, Optional.empty(), true);
    }
    if (question.isPresent()) {
      return key == Key.YES
          ? new Step(calm.saying("Sending..."), question, false)
          : Step.to(calm.saying("Nothing was changed."));
    }
    return Step.to(calm.after(key));
  }

  private TopModel after(Key key) {
    return switch (key) {
      case UP -> moved(-1);
      case DOWN -> moved(1);
      case PAGE_UP -> moved(-viewport.bodyRows());
      case PAGE_DOWN -> moved(viewport.bodyRows());
      case HOME -> moved(Integer.MIN_VALUE);
      case END -> moved(Integer.MAX_VALUE);
      case ENTER -> showing(selected().map(pane::open).orElse(pane));
      case ESCAPE, BACK -> showing(pane.parent().orElse(pane).moved(0, viewport));
      case SWITCH_LIST ->
          showing(
              Pane.of(
                  pane.view() instanceof View.Nodes ? new View.Queue(false) : new View.Nodes()));
      case MINE -> showing(Pane.of(new View.Queue(!pane.view().equals(new View.Queue(true)))));
      case CANCEL -> asking(Action.Verb.CANCEL);
      case HOLD -> asking(Action.Verb.HOLD);
      case RELEASE -> asking(Action.Verb.RELEASE);
      case QUIT, YES, OTHER -> this;
    };
  }

  private Optional<View> selected() {
    if (pane.content() instanceof Content.Nodes nodes) {
      return nodes.keyAt(pane.cursor()).map(View.NodeJobs::new);
    }
    return pane.content() instanceof Content.Jobs
        ? pane.job().flatMap(TopModel::inside)
        : Optional.empty();
  }

  /** Waiting tasks such as {@code 7_[4-9]} are alike, so the first stands for them. */
  private static Optional<View> inside(JobRow row) {
    if (row.tasks() != null) {
      return Optional.of(new View.Tasks(Content.Jobs.withoutTaskList(row)));
    }
    return row.id().endsWith("[]")
        ? Optional.empty()
        : Optional.of(new View.Job(row.id().replaceFirst("\\[(\\d+).*", "$1")));
  }

  private TopModel moved(long by) {
    return showing(pane.moved(by, viewport));
  }

  private TopModel showing(Pane next) {
    return new TopModel(viewport, cluster, next, question, message, outage);
  }

  private TopModel asking(Action.Verb verb) {
    return new TopModel(
        viewport, cluster, pane, pane.job().map(job -> new Action(verb, job)), message, outage);
  }

  TopModel saying(String text) {
    return new TopModel(viewport, cluster, pane, question, Optional.of(text), outage);
  }

  /** An answer for a view that the user has left is dropped. */
  TopModel answered(View view, ClusterSummary summary, Content content) {
    Pane next = view.equals(pane.view()) ? pane.refreshed(content, viewport) : pane;
    return new TopModel(viewport, summary, next, question, message, Optional.empty());
  }

  TopModel unanswered(String why) {
    return new TopModel(viewport, cluster, pane, question, message, Optional.of(why));
  }

  TopModel resized(Viewport size) {
    return new TopModel(size, cluster, pane.moved(0, size), question, message, outage);
  }
}
