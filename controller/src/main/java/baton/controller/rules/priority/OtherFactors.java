package baton.controller.rules.priority;

import baton.controller.model.ClusterState;
import baton.controller.model.TresKind;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.type.BasicTres;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongToDoubleFunction;

/**
 * What PriorityWeightTRES makes of generic resources and licences: the part that a job wants of
 * what its partition has, weighted. They count where AccountingStorageTRES names them. Immutable.
 *
 * @param weights by resource, in slurmdbd's order
 */
record OtherFactors(Map<TresKind, Double> weights) {

  /**
   * Those that have a weight.
   *
   * @param text PriorityWeightTRES, by lower-case names
   */
  static OtherFactors of(ClusterState state, Map<String, Double> text) {
    Map<TresKind, Double> weights = new LinkedHashMap<>();
    for (TresKind kind : state.accounting().tres()) {
      String name = OtherTres.name(kind).toLowerCase(Locale.ROOT);
      if (!BasicTres.NAMES.contains(name) && text.containsKey(name)) {
        weights.put(kind, text.get(name));
      }
    }
    return new OtherFactors(weights);
  }

  List<String> names() {
    return weights.keySet().stream().map(OtherTres::name).toList();
  }

  /**
   * The weighted parts of one job, in the order of the names.
   *
   * @param shares what it asks for, by the resources' numbers
   */
  List<Double> parts(LongToDoubleFunction shares) {
    List<Double> parts = new ArrayList<>();
    weights.forEach((kind, weight) -> parts.add(shares.applyAsDouble(kind.id()) * weight));
    return parts;
  }
}
