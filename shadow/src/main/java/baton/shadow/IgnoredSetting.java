package baton.shadow;

import baton.shadow.preflight.Finding;
import baton.shadow.preflight.SettingsCheck;
import baton.shadow.preflight.Verdict;

/**
 * A setting of slurm.conf that Baton does not honour. No comparison tells what it changes.
 *
 * @param key its name, by which it is accepted
 * @param place where it stands, with its value
 * @param effect what would be different under Baton
 * @param refusesTakeover true if it cannot be accepted
 * @param accepted true if the administrator does not mind
 */
public record IgnoredSetting(
    String key, String place, String effect, boolean refusesTakeover, boolean accepted) {
  static IgnoredSetting of(SettingsCheck.Keyed setting) {
    Finding finding = setting.finding();
    return new IgnoredSetting(
        setting.key(),
        finding.brief(),
        finding.otherwise(),
        finding.verdict() == Verdict.NO_GO,
        false);
  }

  IgnoredSetting asAccepted() {
    return new IgnoredSetting(key, place, effect, refusesTakeover, !refusesTakeover);
  }
}
