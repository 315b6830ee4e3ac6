package baton.controller.rules.license;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.RemoteLicense;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How many licences there are: those of slurm.conf, and this cluster's part of those that slurmdbd
 * keeps, called {@code name@server}.
 */
public final class ClusterLicenses {
  private ClusterLicenses() {}

  public static Licenses configured(ClusterState state) {
    return Settings.LICENSES.in(state.config());
  }

  public static Licenses all(ClusterState state) {
    Licenses own = configured(state);
    if (state.facts().remoteLicenses().isEmpty()) {
      return own;
    }
    Map<String, Long> all = new LinkedHashMap<>(own.counts());
    for (RemoteLicense one : state.facts().remoteLicenses()) {
      all.put(one.name(), one.total());
    }
    return new Licenses(all, false);
  }

  /** True if a count of 0 asks for nothing. apply asks too, and older logs replay unchanged. */
  static boolean dropsZeros(ClusterState state) {
    return state.facts().format().atLeast(Format.V5)
        && Behaviour.ZERO_LICENSES_ARE_NONE.in(EmulatedRelease.of(state.config()));
  }

  /**
   * What a job asks for, if there are so many.
   *
   * @param enough false where it may ask for more than there are
   */
  public static Optional<Licenses> asked(ClusterState state, String text, boolean enough) {
    Licenses asked = Licenses.parse(text).orElse(null);
    Release release = EmulatedRelease.of(state.config());
    if (asked == null
        || (asked.anyOne() && !Behaviour.LICENSES_MAY_BE_ALTERNATIVES.in(release))
        || (text.indexOf('=') >= 0 && !Behaviour.LICENSES_MAY_HAVE_EQUALS.in(release))) {
      return Optional.empty();
    }
    Licenses all = all(state);
    for (Map.Entry<String, Long> one : asked.counts().entrySet()) {
      boolean known =
          all.counts().containsKey(one.getKey()) || (one.getValue() == 0 && dropsZeros(state));
      if (!known || (enough && one.getValue() > all.of(one.getKey()))) {
        return Optional.empty();
      }
    }
    return Optional.of(asked);
  }
}
