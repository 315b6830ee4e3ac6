package baton.controller.rules.tres;

import baton.controller.command.ReservationChanges;
import baton.controller.model.ClusterConfig;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.setting.StorageSettings;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BasicTres;
import baton.protocol.type.NoVal;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * TRES of a reservation: what it says of nodes, cores, licences and burst buffers is taken as if
 * the options of their own had said it.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/reservation.c.
 */
public final class TresOption {
  private static final Pattern ITEM =
      Pattern.compile(
          "([^/:=,]+)(?:/([^:=,]+(?::[^:=,]*[^:=,0-9][^:=,]*)?))?(?:[=:]([0-9]{1,9}))?");

  /** To find that an item does not match takes the square of its length. */
  private static final int LONGEST_ITEM = 1024;

  private static final String CPU = "cpu";
  private static final String NODE = "node";
  private static final String LICENSE = "license/";
  private static final String BURST_BUFFER = "bb/";
  private static final String GRES = "gres/";

  private TresOption() {}

  /**
   * What is asked for all in all.
   *
   * @param changes the request; null if it is refused
   * @param refusal why; null if it is not
   * @param text what slurmctld says besides; null for nothing
   */
  public record Read(ReservationChanges changes, SlurmError refusal, String text) {
    private static Read twice(SlurmError refusal, String tres, String option) {
      return new Read(null, refusal, "TRES=" + tres + " and " + option + " are mutually exclusive");
    }
  }

  /** True if a request, once read, is for parts of nodes. */
  public static boolean isForParts(ReservationChanges read) {
    return read.coreCount() != NoVal.NO_VAL || read.gres() != null;
  }

  /** Reads the text, which may be null, into the request. */
  public static Read into(ReservationChanges asked, String text, ClusterConfig config) {
    if (text == null) {
      return new Read(asked, null, null);
    }
    Map<String, Long> amounts = amounts(text, config);
    if (amounts.isEmpty()) {
      return new Read(null, SlurmError.ESLURM_INVALID_TRES, null);
    }
    ReservationChanges.Builder read = asked.toBuilder();
    String licenses = named(amounts, LICENSE);
    if (licenses != null && asked.licenses() != null) {
      return Read.twice(
          SlurmError.ESLURM_INVALID_LICENSES, "license/<name>=<num>", "Licenses=<name>:<num>");
    }
    long nodes = amounts.getOrDefault(NODE, asked.nodeCount());
    if (amounts.containsKey(NODE) && asked.nodeCount() != NoVal.NO_VAL) {
      return Read.twice(SlurmError.ESLURM_INVALID_NODE_COUNT, "node=<num>", "Nodes=<num>");
    }
    long cores = amounts.getOrDefault(CPU, asked.coreCount());
    if (amounts.containsKey(CPU) && asked.coreCount() != NoVal.NO_VAL) {
      return Read.twice(SlurmError.ESLURM_INVALID_CPU_COUNT, "cpu=<num>", "CoreCnt=<num>");
    }
    String buffers = named(amounts, BURST_BUFFER);
    if (buffers != null && asked.burstBuffer() != null) {
      return Read.twice(
          SlurmError.ESLURM_INVALID_BURST_BUFFER_REQUEST,
          "<buffer_spec>=<num>",
          "BurstBuffer=<buffer_spec>");
    }
    boolean perNode =
        asked.flags() != NoVal.NO_VAL64 && ReservationFlag.PER_NODE.isIn(asked.flags());
    boolean ofAll = perNode && amounts.containsKey(CPU) && nodes != NoVal.NO_VAL;
    return new Read(
        read.licenses(licenses == null ? asked.licenses() : licenses)
            .burstBuffer(buffers == null ? asked.burstBuffer() : buffers)
            .nodeCount(nodes)
            .coreCount(ofAll ? Math.min(cores * nodes, NoVal.NO_VAL - 1) : cores)
            .gres(gres(amounts))
            .tresGiven(true)
            .build(),
        null,
        null);
  }

  /** What is asked for, by lower-case name; empty if the text is wrong or asks for nothing. */
  private static Map<String, Long> amounts(String text, ClusterConfig config) {
    Set<String> known = counted(config);
    Map<String, Long> amounts = new LinkedHashMap<>();
    for (String part : text.split(",", -1)) {
      Matcher item = ITEM.matcher(part.trim());
      if (part.length() > LONGEST_ITEM || !item.matches()) {
        return Map.of();
      }
      String name = item.group(1) + (item.group(2) == null ? "" : "/" + item.group(2));
      long count = item.group(3) == null ? 1 : Long.parseLong(item.group(3));
      String lower = name.toLowerCase(Locale.ROOT);
      if (count > 0 && !known.contains(lower)) {
        return Map.of();
      }
      if (count > 0) {
        amounts.putIfAbsent(lower, count);
      }
    }
    return Collections.unmodifiableMap(amounts);
  }

  /** What AccountingStorageTRES names: of nothing else can anything be reserved. */
  private static Set<String> counted(ClusterConfig config) {
    Set<String> names = new HashSet<>(BasicTres.NAMES);
    names.addAll(StorageSettings.TRES.in(config));
    return names;
  }

  /** Items of one sort, without the sort; null for none. */
  private static String named(Map<String, Long> amounts, String sort) {
    StringBuilder found = new StringBuilder();
    amounts.forEach((name, count) -> {
      if (name.startsWith(sort)) {
        found.append(found.length() == 0 ? "" : ",");
        found.append(name.substring(sort.length())).append('=').append(count);
      }
    });
    return found.length() == 0 ? null : found.toString();
  }

  /** As jobs ask for them; null for none. */
  private static String gres(Map<String, Long> amounts) {
    String found = named(amounts, GRES);
    return found == null ? null : GRES + found.replace(",", "," + GRES);
  }
}
