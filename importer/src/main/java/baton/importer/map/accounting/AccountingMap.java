package baton.importer.map.accounting;

import baton.controller.model.Accounting;
import baton.controller.model.RemoteLicense;
import baton.controller.rules.accounting.AccountingRecords;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.QosRecord;
import baton.protocol.message.UserRecord;
import baton.protocol.message.WckeyRecord;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.SavedTres;
import java.util.List;

/**
 * Users, accounts and QOS as slurmctld had them: Baton goes by them until it has asked slurmdbd.
 */
public final class AccountingMap {
  private AccountingMap() {}

  /** Reads last_tres and assoc_mgr_state. */
  public static Accounting of(List<SavedTres> tres, List<AccountingSection> sections) {
    Accounting kept = Accounting.NONE;
    for (SavedTres saved : tres) {
      kept = kept.withTres(AccountingRecords.tres(given(saved.tres())));
    }
    for (AccountingSection section : sections) {
      for (QosRecord one : given(section.qos())) {
        kept = kept.with(AccountingRecords.of(one));
      }
      for (UserRecord one : given(section.users())) {
        if (one.present() && one.detail().name() != null) {
          kept = kept.with(AccountingRecords.of(one.detail(), one.detail().userId().value()));
        }
      }
      for (AssociationRecord one : given(section.associations())) {
        kept = kept.with(AccountingRecords.of(one, one.userId()));
      }
      for (WckeyRecord one : given(section.wckeys())) {
        kept = kept.with(AccountingRecords.of(one, one.userId().value()));
      }
    }
    return kept;
  }

  /** The cluster's parts of the licences that slurmdbd keeps, from assoc_mgr_state. */
  public static List<RemoteLicense> licenses(List<AccountingSection> sections, String cluster) {
    return sections.stream()
        .flatMap(section -> AccountingRecords.licenses(section.resources(), cluster).stream())
        .toList();
  }

  private static <T> List<T> given(List<T> records) {
    return records == null ? List.of() : records;
  }
}
