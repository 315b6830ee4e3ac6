package baton.controller.lua;

/** Thrown by a callback to raise an error in the script. */
public final class LuaError extends RuntimeException {
  public LuaError(String message) {
    super(message, null, false, false);
  }
}
