package baton.controller.scheduler.select;

import baton.controller.model.Holding;
import baton.controller.model.resource.Resources;
import baton.controller.rules.preemption.CoreOverlap;
import java.util.ArrayList;
import java.util.List;

/** The allocated cores that one selection may use under gang scheduling. */
record Overlap(CoreOverlap rules, CoreOverlap.Extent extent) {
  /** Selections with equal keys meet the same obstacles. */
  record Key(CoreOverlap.JobClass jobs, CoreOverlap.Extent extent) {}

  Key key() {
    return new Key(rules.jobClass(), extent);
  }

  /** Reduces a node's occupations to what the job may not overlap. */
  List<Occupation> obstacles(List<Occupation> all) {
    List<Holding> left = rules.obstacles(all.stream().map(Occupation::holding).toList(), extent);
    List<Occupation> obstacles = new ArrayList<>(all.size());
    for (int i = 0; i < all.size(); i++) {
      Occupation one = all.get(i);
      Resources taken = left.get(i).taken().withMemory(one.taken().memoryMiB());
      obstacles.add(
          one.isSlot() ? one : new Occupation(left.get(i), taken, false, one.from(), one.until()));
    }
    return obstacles;
  }
}
