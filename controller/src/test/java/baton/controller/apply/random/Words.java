package baton.controller.apply.random;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What clients write into texts, by what the text is called: names that are there, and others. */
final class Words {
  private static final List<String> ODD =
      List.of(
          "",
          " ",
          ",",
          "0",
          "-1",
          "99999999999999999999",
          "%",
          "é日\u0007",
          "a=b",
          "=",
          "*",
          "[",
          "]",
          "[1-",
          "(((((",
          "x".repeat(3000),
          "(null)",
          "a,b,,c",
          "+",
          "-");

  private static final List<String> NODES =
      List.of(
          "n1",
          "n2",
          "n[1-2]",
          "n[1-3]",
          "ALL",
          "n3,n1,n1",
          "n9",
          "n[2-9]",
          "+n2",
          "-n1",
          "n[1-",
          "n[1-70000]",
          "n1,nosuch",
          "");

  private static final List<String> PARTITIONS =
      List.of("main", "short", "short,main", "nosuch", "main,nosuch", "main,main", "");

  private static final List<String> GRES =
      List.of(
          "gpu:1",
          "gpu:a100:1",
          "gpu",
          "gpu:0",
          "gpu:9",
          "gres:gpu:1",
          "gres/gpu:1",
          "gres/gpu=2",
          "gpu:1,gpu:a100:1",
          "gpu:99999999999999",
          "gpu:-1",
          "nosuch:1",
          "gpu:1K",
          "gpu::",
          "cpu:2",
          "license/matlab:1",
          "none",
          "");

  private static final List<String> FEATURES =
      List.of(
          "fast",
          "slow",
          "fast&slow",
          "fast|slow",
          "[fast|slow]",
          "[fast*1&slow*1]",
          "fast*2",
          "fast*0",
          "(fast|slow)&fast",
          "!fast",
          "fast&",
          "nosuch",
          "");

  private static final List<String> LICENSES =
      List.of(
          "matlab:1",
          "matlab",
          "matlab:9",
          "matlab,abaqus:2",
          "matlab|abaqus",
          "matlab:0",
          "matlab:-1",
          "matlab:99999999999",
          "nosuch",
          ":",
          "");

  private static final List<String> TASKS =
      List.of("0", "1", "1-3", "0-2", "5-1", "1,3", "1-9:3", "0-2%1", "1-1000000", "3%0", "x", "");

  private static final List<String> USERS =
      List.of(
          "alice", "bob", "alice,bob", "root", "-alice", "+bob", "-=alice", "nosuch", "2001", "");

  private static final List<String> AMOUNTS =
      List.of(
          "cpu=1", "cpu=1,mem=5G", "CPU=1.5,Mem=0.25G", "node=2", "billing=9", "gres/gpu=1", "");

  private static final Map<String, List<String>> BY_NAME =
      Map.ofEntries(
          Map.entry("node", NODES),
          Map.entry("partition", PARTITIONS),
          Map.entry("alternate", PARTITIONS),
          Map.entry("tres", GRES),
          Map.entry("gres", GRES),
          Map.entry("features", FEATURES),
          Map.entry("prefer", FEATURES),
          Map.entry("license", LICENSES),
          Map.entry("arraytasks", TASKS),
          Map.entry("tasks", TASKS),
          Map.entry("user", USERS),
          Map.entry("group", USERS),
          Map.entry(
              "account", List.of("physics", "physics,root", "root", "nosuch", "-physics", "")),
          Map.entry(
              "qos", List.of("normal", "high", "normal,high", "+high", "-high", "nosuch", "")),
          Map.entry("weights", AMOUNTS),
          Map.entry("jobdefaults", List.of("DefCpuPerGPU=2", "DefMemPerGPU=100", "x=1", "")),
          Map.entry("reason", List.of("a fan", "")));

  /** Short texts that stand for much, by what the text is called. */
  private static final Map<String, List<String>> EXPANDING =
      Map.of(
          "node",
          List.of(
              "n" + "[1]".repeat(40_000),
              "x".repeat(100_000) + "[0-65535]",
              "x".repeat(1000) + "[0-65535]y[0-3]",
              "n[" + "1,".repeat(60_000) + "2]",
              "n[" + "1-3,".repeat(30_000) + "2]"),
          "dependency",
          List.of(
              "afterok:1_[0-99999](failed)",
              "aftercorr:2_[0-99999](failed)",
              "afterok" + ":2_[0-99999]".repeat(10_000),
              IntStream.range(1, 8000)
                  .mapToObj(id -> ":" + id + "_[0-99999]")
                  .collect(Collectors.joining("", "afterany", ""))),
          "array",
          List.of("0-999", "0-999:2,".repeat(500), "0-2147483646", "0-4294967295:2147483647"),
          "features",
          List.of("fast*999999999", "[fast*999999999&slow*999999999]"),
          "tres",
          List.of("gres:gpu:2147483647", "gres:gpu:4294967297", "gres:gpu:8000p"),
          "gres",
          List.of("gpu:2147483647", "gpu:a100:999999999", "gpu:2(S:0-2147483646)"),
          "license",
          List.of("matlab:999999999"),
          "cores",
          List.of("0-999999", "0-2147483646"));

  /** Of odd texts; they are dear. */
  private static final int HUGE_EACH = 40;

  private final Random random;

  /** Apart, so that more or fewer long texts leave the other draws of a seed as they are. */
  private final Random lengths;

  Words(Random random, long seed) {
    this.random = random;
    this.lengths = new Random(~seed);
  }

  /** A text for a property; null at times. */
  String text(String property, ClusterState state) {
    int kind = random.nextInt(20);
    if (kind < 2) {
      return null;
    }
    if (kind < 4) {
      String odd = any(ODD);
      if (lengths.nextInt(HUGE_EACH) > 0) {
        return odd;
      }
      List<String> texts = repeated(property, 1024);
      return texts.get(lengths.nextInt(texts.size()));
    }
    String name = property.toLowerCase(Locale.ROOT);
    if (name.equals("dependency")) {
      return dependency(state);
    }
    if (name.contains("reservation") || name.equals("name")) {
      return reservation(state);
    }
    for (Map.Entry<String, List<String>> words : BY_NAME.entrySet()) {
      if (name.contains(words.getKey())) {
        return any(words.getValue());
      }
    }
    return random.nextBoolean() ? "text" : "a=b, c";
  }

  /** Long texts for a property, and those that expand. */
  static List<String> huge(String property, int length) {
    String name = property.toLowerCase(Locale.ROOT);
    List<String> texts = repeated(property, length);
    for (String key : new TreeSet<>(EXPANDING.keySet())) {
      if (name.contains(key) && (key.equals("tres") || !name.startsWith("tres"))) {
        texts.addAll(EXPANDING.get(key));
      }
    }
    return texts;
  }

  /** Texts for a property that repeat themselves to about a length. */
  private static List<String> repeated(String property, int length) {
    String name = property.toLowerCase(Locale.ROOT);
    List<String> texts = new ArrayList<>();
    List<String> units = new ArrayList<>(List.of("1", "(a", "a,"));
    for (String key : new TreeSet<>(BY_NAME.keySet())) {
      if (name.contains(key)) {
        String word = BY_NAME.get(key).get(0);
        units.addAll(List.of(word + ",", word + "|"));
      }
    }
    for (String unit : units) {
      String text = unit.repeat(length / unit.length());
      texts.add(text.substring(0, text.length() - 1));
    }
    // different names, which a search in a list pays for
    texts.add(
        IntStream.range(0, length / 9).mapToObj(i -> "+u" + i).collect(Collectors.joining(",")));
    return texts;
  }

  private String reservation(ClusterState state) {
    List<String> names = new ArrayList<>(List.of("r1", "r2", "r3"));
    state.reservations().values().forEach(held -> names.add(held.name().value()));
    return any(names);
  }

  private String dependency(ClusterState state) {
    String id = jobId(state).toString();
    return switch (random.nextInt(12)) {
      case 0 -> "afterok:" + id;
      case 1 -> "afterany:" + id + ":" + jobId(state);
      case 2 -> "after:" + id + "+5";
      case 3 -> "afternotok:" + id + "?afterok:" + jobId(state);
      case 4 -> "aftercorr:" + id;
      case 5 -> "singleton";
      case 6 -> "expand:" + id;
      case 7 -> "afterok:" + id + "_1,singleton";
      case 8 -> "afterok:" + id + "_*";
      case 9 -> "afterburstbuffer:" + id;
      case 10 -> "after" + id;
      default -> "";
    };
  }

  /** One that is there, mostly. */
  JobId jobId(ClusterState state) {
    List<Job> jobs = List.copyOf(state.jobs().values());
    int kind = random.nextInt(16);
    if (kind == 0 || jobs.isEmpty()) {
      return JobId.of(any(List.of(0L, 1L, 77L, 0x3ffffffL, 0xfffffffeL)));
    }
    Job job = any(jobs);
    return kind < 3 && job.arrayJobId() != null ? job.arrayJobId() : job.id();
  }

  <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
