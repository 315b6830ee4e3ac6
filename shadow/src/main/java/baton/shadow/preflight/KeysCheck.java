package baton.shadow.preflight;

import baton.controller.conf.text.KeySupport;
import baton.controller.conf.text.PlacedSetting;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Keys of slurm.conf for which Slurm's own programs refuse the file. A slurmctld that runs has read
 * it before somebody changed it; neither it nor a slurmd starts again, nor does a handback.
 */
public final class KeysCheck implements Check {
  private static final String NAME = "settings";

  private final List<PlacedSetting> settings;
  private final Set<Release> releases;

  /**
   * @param settings known keys and unknown ones
   * @param releases that run the cluster; all that there are, if that is not known
   */
  public KeysCheck(List<PlacedSetting> settings, Set<Release> releases) {
    this.settings = List.copyOf(settings);
    this.releases = EnumSet.copyOf(releases);
  }

  @Override
  public List<Finding> look() {
    List<Finding> findings = new ArrayList<>();
    for (PlacedSetting setting : settings) {
      List<KeySupport> receptions =
          releases.stream().map(release -> KeySupport.of(setting, release)).toList();
      boolean refused =
          receptions.stream().allMatch(one -> one.outcome() == KeySupport.Treatment.REFUSED);
      if (refused) {
        findings.add(
            Finding.noGo(
                NAME,
                SettingsCheck.place(setting),
                "slurmctld, slurmd and all commands refuse a file with this key when they start.",
                receptions.get(0).remedy()));
      }
    }
    return findings;
  }
}
