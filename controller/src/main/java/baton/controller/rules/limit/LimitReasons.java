package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.JobReason;
import baton.controller.model.TresKind;
import baton.controller.rules.tres.TresId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reasons to wait that name the resource whose limit is met, such as QOS_GRP_CPU_MIN.
 *
 * @param byWord by Slurm's word for the resource
 */
record LimitReasons(Map<String, JobReason> byWord) {
  private static final String RESOURCE = "*";

  /** Slurm's word where it has none for the resource, or not in that place. */
  private static final String SOME = "UNK";

  private static final List<String> WORDS =
      List.of("CPU", "MEM", "ENERGY", "NODE", "BILLING", "GRES", "LIC", "BB", SOME);

  private static final Map<String, JobReason> BY_NAME =
      Arrays.stream(JobReason.values()).collect(Collectors.toMap(Enum::name, Function.identity()));

  /** The reasons of a pattern, in which a star stands for the resource. */
  static LimitReasons of(String pattern) {
    return new LimitReasons(
        WORDS.stream()
            .filter(word -> BY_NAME.containsKey(pattern.replace(RESOURCE, word)))
            .collect(
                Collectors.toMap(
                    Function.identity(), word -> BY_NAME.get(pattern.replace(RESOURCE, word)))));
  }

  /** That of a resource, by its number. */
  JobReason of(Accounting accounting, long id) {
    JobReason named = byWord.get(word(accounting, id));
    return named == null ? byWord.get(SOME) : named;
  }

  boolean has(JobReason reason) {
    return byWord.containsValue(reason);
  }

  private static String word(Accounting accounting, long id) {
    return switch ((int) id) {
      case (int) TresId.CPU -> "CPU";
      case (int) TresId.MEMORY -> "MEM";
      case (int) TresId.ENERGY -> "ENERGY";
      case (int) TresId.NODE -> "NODE";
      case (int) TresId.BILLING -> "BILLING";
      default ->
          accounting.tres().stream()
              .filter(kind -> kind.id() == id)
              .findFirst()
              .map(LimitReasons::word)
              .orElse(SOME);
    };
  }

  private static String word(TresKind kind) {
    return switch (kind.type()) {
      case "gres" -> "GRES";
      case "license" -> "LIC";
      case "bb" -> "BB";
      default -> SOME;
    };
  }
}
