package baton.controller.conf;

import baton.controller.model.FeatureHelpers;
import baton.controller.model.flag.Words;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.KeyValue;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads helpers.conf. Helper, ExecTime, Flags and NodeName matter only to slurmd, which reports its
 * own features.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/node_features/helpers.
 */
final class HelpersConf implements ConfReader.Sink {
  private final ConfProblems problems;
  private final UserLookup users;
  private final FeatureHelpers.Builder helpers = FeatureHelpers.builder();
  private final Set<String> changeable = new LinkedHashSet<>();
  private final List<String> exclusive = new ArrayList<>();

  private HelpersConf(ConfProblems problems, UserLookup users) {
    this.problems = problems;
    this.users = users;
  }

  /** Returns null unless {@code plugins}, the value of NodeFeaturesPlugins, names the plugin. */
  static FeatureHelpers beside(
      Path slurmConf, String plugins, Release release, ConfProblems problems, UserLookup users) {
    if (plugins == null || !plugins.contains("helpers")) {
      return null;
    }
    HelpersConf conf = new HelpersConf(problems, users);
    Path file = slurmConf.resolveSibling("helpers.conf");
    if (Files.exists(file)) {
      new ConfReader(problems, conf, release).read(file);
    } else {
      problems.warning(file, "no such file, so no feature is changeable; copy it from a node");
    }
    return conf.helpers.changeable(List.copyOf(conf.changeable)).exclusive(conf.exclusive).build();
  }

  @Override
  public void take(ConfLine line) {
    for (KeyValue pair = KeyValue.scan(line.text(), 0);
        pair != null;
        pair = KeyValue.scan(line.text(), pair.end())) {
      switch (pair.lowerKey()) {
        case "feature" -> changeable.addAll(Words.of(pair.value()));
        case "mutuallyexclusive" -> exclusive.add(pair.value());
        case "allowuserboot" -> helpers.bootUsers(uids(line, pair.value()));
        case "boottime" -> bootTime(line, pair.value());
        case "noderebootweight" -> rebootWeight(line, pair.value());
        case "helper", "exectime", "flags", "nodename" -> {}
        default -> problems.warning(line, "Baton ignores " + pair.key());
      }
    }
  }

  private void bootTime(ConfLine line, String seconds) {
    if (seconds.matches("[0-9]{1,9}")) {
      helpers.bootTimeSeconds(Long.parseLong(seconds));
    } else {
      problems.error(line, "BootTime=" + seconds + " is not a number of seconds");
    }
  }

  private void rebootWeight(ConfLine line, String weight) {
    if (weight.matches("[0-9]{1,10}") && Long.parseLong(weight) <= NoVal.INFINITE) {
      helpers.rebootWeight(Long.parseLong(weight));
    } else {
      problems.warning(line, "Baton ignores NodeRebootWeight=" + weight + "; use a 32-bit number");
    }
  }

  /** An unknown user stays in the list as nobody, because an empty list allows everyone. */
  private List<Uid> uids(ConfLine line, String names) {
    List<Uid> uids = new ArrayList<>();
    try {
      for (String name : Words.of(names)) {
        OptionalLong uid =
            name.matches("[0-9]{1,9}") ? OptionalLong.of(Long.parseLong(name)) : users.uid(name);
        if (uid.isEmpty()) {
          problems.warning(line, "AllowUserBoot: there is no user " + name);
        }
        uids.add(Uid.of(uid.orElse(NoVal.NO_VAL)));
      }
    } catch (NameServiceFailure failure) {
      problems.warning(line, "AllowUserBoot: " + failure.getMessage() + "; reconfigure later");
      uids.add(Uid.of(NoVal.NO_VAL));
    }
    return uids;
  }

  @Override
  public String clusterName() {
    return null;
  }
}
