package baton.controller.query;

import baton.controller.model.TresKind;
import baton.controller.model.Usage;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.share.UsageSums;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.type.BasicTres;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Amounts of all resources that are counted, in the order in which clients are told of them. */
record TresColumns(List<TresKind> tres) {

  /** Those of a cluster without slurmdbd. scontrol checks a reservation's TRES against them. */
  static final TresColumns BASIC =
      new TresColumns(
          IntStream.range(0, BasicTres.NAMES.size()).mapToObj(TresColumns::basic).toList());

  private static TresKind basic(int index) {
    String[] parts = BasicTres.NAMES.get(index).split("/", 2);
    return TresKind.builder()
        .id(index + 1L)
        .type(parts[0])
        .name(parts.length > 1 ? parts[1] : null)
        .build();
  }

  /** Their names, as in {@code gres/gpu}. */
  List<String> names() {
    return tres.stream().map(OtherTres::name).toList();
  }

  Longs amounts(ToLongFunction<TresKind> amount) {
    return Longs.of(tres.stream().mapToLong(amount).toArray());
  }

  Longs limits(TresAmounts set) {
    return amounts(kind -> set == null ? NoVal.INFINITE64 : set.of(kind.id(), NoVal.INFINITE64));
  }

  List<String> seconds(Usage usage) {
    return tres.stream().map(kind -> text(UsageSums.of(usage, kind.id()))).toList();
  }

  /** As Slurm sends what is too precise for a double. */
  static String text(double value) {
    return String.format(Locale.ROOT, "%f", value);
  }
}
