package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.RemoteLicense;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.license.FreeLicenses;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.LicenseInfoResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.WireTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Licences, and how many of them jobs hold and reservations keep. */
public final class LicenseAnswers {
  private static final String TASK = "showing licence";

  private LicenseAnswers() {}

  /** All licences: those of slurm.conf and then slurmdbd's, or the reverse in older releases. */
  public static LicenseInfoResponse all(
      ClusterState state, Requester requester, Failures failures) {
    List<LicenseInfo> licenses = new ArrayList<>();
    failures.each(
        TASK,
        ClusterLicenses.configured(state).counts().entrySet(),
        Map.Entry::getKey,
        one -> licenses.add(described(state, requester, one.getKey(), one.getValue()).build()));
    failures.each(
        TASK,
        state.facts().remoteLicenses(),
        RemoteLicense::name,
        one ->
            licenses.add(
                described(state, requester, one.name(), one.total())
                    .remote(1)
                    .lastConsumed(one.lastConsumed())
                    .lastDeficit(one.deficit())
                    .lastUpdate(WireTimes.seconds(one.lastUpdate()))
                    .build()));
    if (!Behaviour.LICENSES_KEEP_THEIR_ORDER.in(EmulatedRelease.of(state.config()))) {
      Collections.reverse(licenses);
    }
    return LicenseInfoResponse.builder()
        .recordCount(licenses.size())
        .lastUpdate(requester.asOf().getEpochSecond())
        .licenses(licenses)
        .build();
  }

  private static LicenseInfo.Builder described(
      ClusterState state, Requester requester, String name, long total) {
    return LicenseInfo.builder()
        .name(name)
        .total(total)
        .inUse(state.index().licenses().get(name).orElse(0L))
        .reserved(FreeLicenses.reserved(state, name, requester.now()));
  }
}
