package baton.controller.conf.value;

import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.Words;
import baton.protocol.type.NoVal;
import java.util.Locale;

/** PreemptMode= as bits of the wire. */
public final class PreemptModes {
  public static final int OFF = 0;
  public static final int SUSPEND = 1;
  private static final int REQUEUE = 2;
  private static final int CANCEL = 8;

  private PreemptModes() {}

  /** The bits, or {@link NoVal#NO_VAL16} if a word is unknown or words exclude each other. */
  public static int parse(String text) {
    int bits = 0;
    int modes = 0;
    for (String word : Words.of(text)) {
      int bit =
          switch (word.toLowerCase(Locale.ROOT)) {
            case "gang" -> PreemptFlag.GANG.bit();
            case "within" -> PreemptFlag.WITHIN.bit();
            case "priority" -> PreemptFlag.PRIORITY.bit();
            case "off", "cluster" -> OFF;
            case "cancel" -> CANCEL;
            case "requeue" -> REQUEUE;
            case "on", "suspend" -> SUSPEND;
            default -> -1;
          };
      if (bit < 0) {
        return NoVal.NO_VAL16;
      }
      modes += bit < PreemptFlag.PRIORITY.bit() ? 1 : 0;
      bits |= bit;
    }
    boolean excluded =
        PreemptFlag.GANG.isIn(bits)
            && (PreemptFlag.WITHIN.isIn(bits) || PreemptFlag.PRIORITY.isIn(bits));
    return modes > 1 || excluded ? NoVal.NO_VAL16 : bits;
  }

  /** Without the bits that only modify a mode. */
  public static int mode(int bits) {
    return bits & ~(PreemptFlag.GANG.bit() | PreemptFlag.WITHIN.bit() | PreemptFlag.PRIORITY.bit());
  }
}
