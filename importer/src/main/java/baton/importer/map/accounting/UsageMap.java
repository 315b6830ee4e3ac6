package baton.importer.map.accounting;

import baton.controller.model.AssociationUsage;
import baton.controller.model.QosUsage;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.share.UsageSums;
import baton.protocol.state.SavedUsage;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** What associations and QOS had used, as slurmctld saves it. */
public final class UsageMap {
  private UsageMap() {}

  public static List<AssociationUsage> ofAssociations(List<SavedUsage> saved) {
    return saved.stream()
        .map(one ->
            AssociationUsage.builder()
                .association(AssociationId.of(one.id()))
                .usage(usage(one))
                .build())
        .toList();
  }

  public static List<QosUsage> ofQos(List<SavedUsage> saved) {
    return saved.stream()
        .map(one -> QosUsage.builder().qos(QosId.of(one.id())).usage(usage(one)).build())
        .toList();
  }

  public static List<SavedUsage> savedAssociations(Usages usages) {
    List<SavedUsage> saved = new ArrayList<>();
    for (AssociationUsage one : usages.associations().values()) {
      saved.add(saved(one.association().value(), one.usage()));
    }
    return saved;
  }

  public static List<SavedUsage> savedQos(Usages usages) {
    List<SavedUsage> saved = new ArrayList<>();
    for (QosUsage one : usages.qos().values()) {
      saved.add(saved(one.qos().value(), one.usage()));
    }
    return saved;
  }

  private static Usage usage(SavedUsage saved) {
    Map<Long, Double> tres = new TreeMap<>();
    String text = saved.usageTresRaw() == null ? "" : saved.usageTresRaw();
    for (String item : text.split(",", -1)) {
      int equals = item.indexOf('=');
      if (equals > 0) {
        tres.put(Long.parseLong(item.substring(0, equals)), number(item.substring(equals + 1)));
      }
    }
    Usage.Builder usage =
        Usage.builder()
            .billedSeconds(number(saved.usageRaw()))
            .wallSeconds((double) saved.groupUsedWall());
    return UsageSums.withTres(usage, tres).build();
  }

  /** Some C libraries print a long double of 0 as nan. */
  private static double number(String text) {
    try {
      double value = Double.parseDouble(text);
      return Double.isFinite(value) ? value : 0;
    } catch (NumberFormatException | NullPointerException none) {
      return 0;
    }
  }

  private static SavedUsage saved(long id, Usage usage) {
    StringJoiner tres = new StringJoiner(",");
    for (int i = 0; i < usage.tresIds().size(); i++) {
      tres.add(usage.tresIds().get(i) + "=" + text(usage.tresSeconds().get(i)));
    }
    return SavedUsage.builder()
        .id(id)
        .usageRaw(text(usage.billedSeconds()))
        .usageTresRaw(tres.length() == 0 ? null : tres.toString())
        // 32 bits in the file, which 5,000 steadily running jobs exceed
        .groupUsedWall(Math.min((long) usage.wallSeconds(), NoVal.INFINITE))
        .build();
  }

  private static String text(double value) {
    return String.format(Locale.ROOT, "%f", value);
  }
}
