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
import java.util.List;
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

  /**
   * A request with the full names of its remote licenses. Under {@code RemoteFuzzyMatch}, {@code
   * matlab} means {@code matlab@server}, unless slurm.conf or a second server has that name too.
   */
  public static String withServers(ClusterState state, String text) {
    if (!state.facts().format().atLeast(Format.V5)
        || !Settings.REMOTE_FUZZY_MATCH.in(state.config())) {
      return text;
    }
    Licenses asked = Licenses.parse(text).orElse(Licenses.NONE);
    if (asked.counts().keySet().stream().allMatch(name -> name.contains("@"))) {
      return text;
    }
    Map<String, Long> full = new LinkedHashMap<>();
    asked.counts().forEach((name, count) -> full.merge(withServer(state, name), count, Long::sum));
    return new Licenses(full, asked.anyOne()).text();
  }

  /** As {@link #withServers}, but the text stays as it was written unless a name changes. */
  public static String moved(ClusterState state, String text) {
    boolean changes =
        Licenses.parse(text).orElse(Licenses.NONE).counts().keySet().stream()
            .anyMatch(name -> !withServer(state, name).equals(name));
    return changes ? withServers(state, text) : text;
  }

  private static String withServer(ClusterState state, String name) {
    if (name.contains("@") || configured(state).counts().containsKey(name)) {
      return name;
    }
    List<String> matches =
        state.facts().remoteLicenses().stream()
            .map(RemoteLicense::name)
            .filter(full -> full.startsWith(name) && full.lastIndexOf('@') == name.length())
            .toList();
    return matches.size() == 1 ? matches.getFirst() : name;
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
