package baton.dist.top;

/** What a key means. */
enum Key {
  UP,
  DOWN,
  PAGE_UP,
  PAGE_DOWN,
  HOME,
  END,
  ENTER,
  ESCAPE,
  /** Leaves the view, and from a list at the top the program. */
  BACK,
  /** Leaves the program from anywhere. */
  QUIT,
  SWITCH_LIST,
  MINE,
  CANCEL,
  HOLD,
  RELEASE,
  YES,
  OTHER
}
