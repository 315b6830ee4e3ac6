package baton.controller.rules.tres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Partition;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.model.resource.Tres;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a use of resources is billed: weighted by the partition, or its CPUs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/assoc_mgr.c, slurm_protocol_api.c.
 *
 * @param tres what is used
 * @param others what else is used of what is counted
 */
public record Billing(Tres tres, OtherTres others) {

  private static final Set<String> OF_NODES = Set.of("cpu", "mem", "node");
  private static final Pattern WEIGHT =
      Pattern.compile("([-+]?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:e[-+]?[0-9]+)?)([kmgtp]?)");
  private static final String UNITS = "kmgtp";
  private static final double STEP = 1024;

  public double in(Partition partition, ClusterConfig config) {
    if (partition == null || partition.billingWeights() == null) {
      return tres.cpus();
    }
    boolean besidesGres = PriorityFlag.MAX_TRES_GRES.isIn(config.priority().flags());
    boolean dearestOnly = besidesGres || PriorityFlag.MAX_TRES.isIn(config.priority().flags());
    double dearest = 0;
    double sum = 0;
    for (String item : partition.billingWeights().toLowerCase(Locale.ROOT).split(",", -1)) {
      int equals = item.indexOf('=');
      String name = equals < 0 ? "" : item.substring(0, equals).trim();
      double price = amount(name) * weight(name, item.substring(equals + 1).trim());
      boolean gres = name.startsWith("gres/");
      if (dearestOnly && (OF_NODES.contains(name) || (gres && !besidesGres))) {
        dearest = Math.max(dearest, price);
      } else {
        sum += price;
      }
    }
    return dearest + sum;
  }

  private long amount(String name) {
    return switch (name) {
      case "cpu" -> tres.cpus();
      case "mem" -> tres.memoryMiB();
      case "node" -> tres.nodes();
      default -> others.of(name);
    };
  }

  /** With a unit above that in which the resource is counted, it is the price of one such unit. */
  public static double weight(String name, String text) {
    Matcher parts = WEIGHT.matcher(text);
    if (!parts.matches()) {
      return 0;
    }
    int base = name.equals("mem") ? UNITS.indexOf('m') : -1;
    int unit = parts.group(2).isEmpty() ? base : UNITS.indexOf(parts.group(2));
    return Double.parseDouble(parts.group(1)) / Math.pow(STEP, Math.max(0, unit - base));
  }
}
