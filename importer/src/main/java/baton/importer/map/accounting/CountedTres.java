package baton.importer.map.accounting;

import baton.controller.model.ClusterState;
import baton.controller.model.TresKind;
import baton.controller.rules.accounting.AccountingRecords;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.message.TresRecord;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedTres;
import baton.protocol.type.BasicTres;
import baton.protocol.type.Ints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The trackable resources that slurmctld is to count: those that it had saved in last_tres, and
 * those that AccountingStorageTRES has named since. slurmdbd may know more, of other clusters.
 */
public final class CountedTres {
  private final List<TresKind> before;
  private final List<TresKind> added;
  private final List<TresKind> all;
  private final Map<Long, TresRecord> records = new HashMap<>();

  /**
   * @param saved last_tres; none for a cluster that never had a slurmctld with slurmdbd
   */
  public CountedTres(ClusterState state, List<SavedTres> saved) {
    List<TresRecord> kept = saved.stream().flatMap(section -> section.tres().stream()).toList();
    List<TresRecord> known = kept.isEmpty() ? basic() : kept;
    known.forEach(one -> records.put(one.id(), one));
    Set<String> named = ClusterRecords.counted(state);
    List<TresRecord> more =
        ClusterRecords.tres(state).stream()
            .filter(one -> !records.containsKey(one.id()))
            .filter(one -> named.contains(OtherTres.name(kind(one)).toLowerCase(Locale.ROOT)))
            .toList();
    more.forEach(one -> records.put(one.id(), one));
    this.before = known.stream().map(CountedTres::kind).toList();
    this.added = more.stream().map(CountedTres::kind).toList();
    this.all = more.isEmpty() ? before : AccountingRecords.tres(List.copyOf(records.values()));
  }

  /** As slurmdbd numbers them, and slurmctld without one. */
  private static List<TresRecord> basic() {
    List<TresRecord> basic = new ArrayList<>();
    for (String item : BasicTres.NAMES) {
      String[] words = item.split("/", 2);
      String name = words.length > 1 ? words[1] : null;
      basic.add(TresRecord.builder().id(basic.size() + 1L).type(words[0]).name(name).build());
    }
    return basic;
  }

  private static TresKind kind(TresRecord one) {
    return TresKind.builder().id(one.id()).type(one.type()).name(one.name()).build();
  }

  /** In slurmctld's order. */
  public List<TresKind> all() {
    return all;
  }

  /** Those that are not in what was saved. */
  public List<TresKind> added() {
    return added;
  }

  /** The record of last_tres, which slurmctld goes by while slurmdbd is away. */
  public SavedTres saved() {
    return SavedTres.builder()
        .tres(all.stream().map(one -> records.get(one.id())).toList())
        .build();
  }

  /** A saved job tells by their places which limits were lifted: these move with the order. */
  public SavedJob placed(SavedJob job) {
    Ints was = job.limitSet().tres();
    if (added.isEmpty() || was == null || was.size() != before.size()) {
      return job;
    }
    int[] now = new int[all.size()];
    for (int i = 0; i < now.length; i++) {
      int place = before.indexOf(all.get(i));
      now[i] = place < 0 ? 0 : was.get(place);
    }
    return job.toBuilder()
        .limitSet(job.limitSet().toBuilder().tres(Ints.owning(now)).build())
        .build();
  }
}
