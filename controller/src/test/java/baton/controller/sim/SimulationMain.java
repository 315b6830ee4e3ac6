package baton.controller.sim;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs seeds: {@code bin/tools/simulate}. */
public final class SimulationMain {
  private static final int FOUND = 1;
  private static final int USAGE = 2;

  private long seed = 1;
  private long count = 1;
  private boolean traced;
  private boolean listed;
  private boolean goOn;
  private final Set<Feature> forced = EnumSet.noneOf(Feature.class);
  private String word;
  private Supplier<Plant> plant = () -> Plant.NONE;

  private SimulationMain() {}

  /** Ends with 0 if all runs were well, 1 if one was not, 2 for a wrong option. */
  public static void main(String[] arguments) {
    SimulationMain main = new SimulationMain();
    System.exit(main.read(arguments) ? main.run() : USAGE);
  }

  private boolean read(String[] arguments) {
    try {
      for (int i = 0; i < arguments.length; i++) {
        switch (arguments[i]) {
          case "--seed" -> seed = Long.parseLong(arguments[++i]);
          case "--count" -> count = Long.parseLong(arguments[++i]);
          case "--plant" -> {
            word = arguments[++i];
            plant =
                Plants.named(word)
                    .<Supplier<Plant>>map(known -> known::make)
                    .or(() -> ContainedPlants.named(word).map(known -> known::make))
                    .orElseThrow(() -> new IllegalArgumentException("no such plant"));
          }
          case "--trace" -> traced = true;
          case "--list" -> listed = true;
          case "--go-on" -> goOn = true;
          default -> force(arguments[i]);
        }
      }
      return true;
    } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
      System.err.println("simulate: " + e.getMessage());
      return false;
    }
  }

  private void force(String option) {
    forced.add(
        Feature.ofOption(option)
            .orElseThrow(() -> new IllegalArgumentException("unknown option " + option)));
  }

  private int run() {
    long began = System.nanoTime();
    long events = 0;
    long scripts = 0;
    long preemptions = 0;
    long suspensions = 0;
    long steps = 0;
    long failed = 0;
    long runs = 0;
    for (long each = seed; each < seed + count; each++) {
      Simulation.Result result = Simulation.run(each, plant.get(), traced, forced);
      runs++;
      events += result.events();
      scripts += result.scripts();
      preemptions += result.preemptions();
      suspensions += result.suspensions();
      steps += result.stepStarts();
      result.trace().forEach(System.out::println);
      if (traced || listed || count == 1) {
        System.out.println(result.summary());
      }
      if (result.violation() != null) {
        failed++;
        System.out.println("seed " + each + " violates " + result.violation());
        System.out.println("replay: " + replay(each));
        if (!goOn) {
          break;
        }
      }
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    System.out.printf(
        Locale.ROOT,
        "%d seeds, %d violations, %d events, %d scripts, %d preemptions, %d suspensions,"
            + " %d step launches, %.1f s, %.0f seeds/s%n",
        runs,
        failed,
        events,
        scripts,
        preemptions,
        suspensions,
        steps,
        seconds,
        runs / seconds);
    return failed == 0 ? 0 : FOUND;
  }

  private String replay(long each) {
    return "bin/tools/simulate --seed "
        + each
        + (word == null ? "" : " --plant " + word)
        + forced.stream().map(feature -> " " + feature.option()).collect(Collectors.joining())
        + " --trace";
  }
}
