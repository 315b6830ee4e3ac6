package baton.controller.differential.random;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Notes the commands that ask for more CPUs than the site has, because a row of differences.md
 * cannot count them.
 */
final class OversizedJobs {
  /** The nodes of bin/comparison/differential-settings.sh. */
  private static final long DEFAULT_CPUS = 12;

  private static final Pattern NODE_RANGE = Pattern.compile("^conf NodeName=n\\[(\\d+)-(\\d+)]");

  private OversizedJobs() {}

  /** Puts a note before each such step. Of the jobs without a name, only the last one counts. */
  static Session noted(Session session) {
    long cpus = cpusOf(session.site());
    List<Step> steps = new ArrayList<>();
    for (Step step : session.steps()) {
      if (cpusAskedBy(step) > cpus && (!step.isAboutNoJob() || step.equals(session.last()))) {
        Stream<String> jobs = step.label().map(Stream::of).orElse(step.jobs().stream());
        steps.add(
            new Step(jobs.map(job -> " {" + job + "}").reduce("note oversized", String::concat)));
      }
      steps.add(step);
    }
    return session.withSteps(steps);
  }

  private static long cpusOf(List<String> site) {
    return site.stream()
        .filter(line -> line.startsWith("conf NodeName="))
        .map(OversizedJobs::cpusOfNodes)
        .reduce(Long::sum)
        .orElse(DEFAULT_CPUS);
  }

  private static long cpusOfNodes(String line) {
    Matcher range = NODE_RANGE.matcher(line);
    long nodes =
        range.find() ? Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1 : 1;
    long threads =
        count(line, "Sockets") * count(line, "CoresPerSocket") * count(line, "ThreadsPerCore");
    return nodes * Math.max(threads, count(line, "CPUs"));
  }

  /** Each component of a heterogeneous job has a size of its own. A step has none. */
  private static long cpusAskedBy(Step step) {
    if (step.command().contains(" --jobid=")) {
      return 0;
    }
    return Stream.of(step.command().split(" : "))
        .mapToLong(OversizedJobs::cpusAskedBy)
        .max()
        .orElse(0);
  }

  private static long cpusAskedBy(String options) {
    long nodes = count(options, "--nodes|NumNodes");
    long tasks =
        Math.max(
            count(options, "--ntasks|NumTasks"),
            nodes * count(options, "--ntasks-per-node|TasksPerNode"));
    long forTasks = tasks * count(options, "--cpus-per-task|--tres-per-task=cpu|CPUsPerTask");
    long forNodes = nodes * count(options, "--mincpus|MinCPUsNode");
    return Math.max(Math.max(forTasks, forNodes), count(options, "NumCPUs"));
  }

  /** The value of one of these keys, the minimum of a range, or 1. */
  private static long count(String text, String keys) {
    Matcher value = Pattern.compile(" (?:" + keys + ")=([1-9]\\d{0,5})").matcher(text);
    return value.find() ? Long.parseLong(value.group(1)) : 1;
  }
}
