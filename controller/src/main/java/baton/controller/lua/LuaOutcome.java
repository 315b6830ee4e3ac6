package baton.controller.lua;

/** How a call of a script's function ended. */
public sealed interface LuaOutcome {
  /**
   * The function returned.
   *
   * @param number its first result; null if that does not convert to a number
   */
  record Returned(Double number) implements LuaOutcome {}

  /** The script raised an error. Its process and its globals remain. */
  record Raised(String message) implements LuaOutcome {}

  /** The script cannot be loaded, exceeded a limit, or its process died. */
  record Unanswered(String reason) implements LuaOutcome {}
}
