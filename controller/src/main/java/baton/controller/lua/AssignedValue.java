package baton.controller.lua;

/**
 * A value that a script assigns to a field. Lua converts between text and numbers by its own rules,
 * so the process sends both forms.
 *
 * @param type the Lua type
 * @param asText null if the value is neither text nor a number
 * @param asNumber null if the value does not convert to a number
 */
public record AssignedValue(String type, String asText, Double asNumber) {
  private static final double TWO_TO_THE_63 = 0x1p63;

  /** The text up to the first NUL, where a C string ends. */
  public String text() {
    if (asText == null) {
      throw mismatch("string");
    }
    int end = asText.indexOf('\0');
    return end < 0 ? asText : asText.substring(0, end);
  }

  /** The number without its fraction, as 64 bits. Negative numbers wrap, as in C on x86-64. */
  public long bits() {
    if (asNumber == null) {
      throw mismatch("number");
    }
    return asNumber < TWO_TO_THE_63
        ? asNumber.longValue()
        : (long) (asNumber - TWO_TO_THE_63) | Long.MIN_VALUE;
  }

  /** Whether the number is NO_VAL64 or INFINITE64, which a Lua number cannot tell apart. */
  public boolean exceeds64Bits() {
    return asNumber != null && asNumber >= 2 * TWO_TO_THE_63;
  }

  private LuaError mismatch(String expected) {
    return new LuaError("bad argument #3 to '?' (" + expected + " expected, got " + type + ")");
  }
}
