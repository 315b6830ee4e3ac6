package baton.controller.rules.tres;

import baton.controller.model.resource.GresKind;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The valid forms of TresBind and TresFreq. sbatch checks them itself, but scontrol does not.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/tres_bind.c and tres_frequency.c.
 */
public final class TresSyntax {
  private static final Pattern FREQUENCY =
      Pattern.compile("verbose|(memory=)?(\\d{1,18}|low|medium|high|highm1)");
  private static final Pattern INDEX = Pattern.compile("\\d{0,18}(\\*\\d{0,18})?");
  private static final Pattern MASK = Pattern.compile("(0x)?[0-9a-f]{0,16}(\\*\\d{0,18})?");

  private TresSyntax() {}

  /** True for a text such as {@code gpu:high,memory=900}, and for none. */
  public static boolean isFrequency(String text) {
    return items(text, ";")
        .map(item -> item.startsWith("gpu:") ? item.substring("gpu:".length()) : "")
        .allMatch(values -> !values.isEmpty() && allMatch(values, FREQUENCY));
  }

  /** True for a text such as {@code gres/gpu:verbose,map_gpu:0,1}, and for none. */
  public static boolean isBinding(String text, Release release) {
    boolean anyGres = Behaviour.ANY_GRES_CAN_BE_BOUND.in(release);
    return items(text, anyGres ? "\\+" : ";").allMatch(item -> isOneBinding(item, anyGres));
  }

  private static boolean isOneBinding(String item, boolean anyGres) {
    String[] parts = item.toLowerCase(Locale.ROOT).split(":", 3);
    if (parts.length < 2 || !item.startsWith(anyGres ? "gres/" : "gpu:")) {
      return false;
    }
    boolean whole = !anyGres || !GresKind.isShare(parts[0].substring("gres/".length()));
    String mode = parts[1].replaceFirst("^verbose,", "");
    if (mode.startsWith(anyGres ? "none" : "n")
        || (whole && mode.startsWith(anyGres ? "closest" : "c"))) {
      return true;
    }
    if (parts.length < 3 || !(whole || mode.equals("per_task"))) {
      return false;
    }
    return switch (mode) {
      case "per_task", "single" -> !parts[2].startsWith("-");
      case "map_gpu" -> allMatch(parts[2], INDEX);
      case "mask_gpu" -> allMatch(parts[2], MASK);
      case "map" -> anyGres && allMatch(parts[2], INDEX);
      case "mask" -> anyGres && allMatch(parts[2], MASK);
      default -> false;
    };
  }

  private static boolean allMatch(String list, Pattern form) {
    return items(list, ",").allMatch(form.asMatchPredicate());
  }

  private static Stream<String> items(String text, String separator) {
    return text == null
        ? Stream.empty()
        : Stream.of(text.split(separator, -1)).filter(item -> !item.isEmpty());
  }
}
