package baton.controller.dispatch.script;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.Optional;

/** How long a site's script may run before it is killed. Power programs have their own limit. */
final class ScriptLimits {
  private static final Duration MAIL = Duration.ofMinutes(2);
  private static final Duration TRIGGER = Duration.ofMinutes(5);

  private ScriptLimits() {}

  /** Empty for no limit. */
  static Optional<Duration> of(ClusterConfig config, Effect effect) {
    Optional<Duration> prolog = timeout(config, Settings.PROLOG_TIMEOUT_SECONDS);
    Optional<Duration> epilog = timeout(config, Settings.EPILOG_TIMEOUT_SECONDS);
    return switch (effect.kind()) {
      case SEND_MAIL -> Optional.of(MAIL);
      case RUN_TRIGGER -> Optional.of(TRIGGER);
      case RUN_PROLOG -> prolog;
      case RUN_RESERVATION_SCRIPT -> {
        // Only the path tells ResvProlog from ResvEpilog. In doubt, neither is killed early.
        boolean isProlog = effect.text().equals(Settings.RESV_PROLOG.in(config));
        boolean isEpilog = effect.text().equals(Settings.RESV_EPILOG.in(config));
        yield isProlog == isEpilog ? longer(prolog, epilog) : isProlog ? prolog : epilog;
      }
      default -> epilog;
    };
  }

  /** 0, NO_VAL16 and INFINITE mean no limit. */
  private static Optional<Duration> timeout(ClusterConfig config, Setting<Long> own) {
    long seconds =
        own.in(config) < 0 ? Settings.PROLOG_EPILOG_TIMEOUT_SECONDS.in(config) : own.in(config);
    return seconds == 0 || seconds >= NoVal.NO_VAL16
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds(seconds));
  }

  private static Optional<Duration> longer(Optional<Duration> one, Optional<Duration> other) {
    return one.flatMap(first -> other.map(second -> first.compareTo(second) > 0 ? first : second));
  }
}
