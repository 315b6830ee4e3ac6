package baton.client;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A script and what it needs. Immutable, so it can be submitted many times.
 *
 * <p>The script's {@code #SBATCH} lines apply, and the builder's settings override them. An option
 * that this library does not know is an error, and is never ignored.
 */
public final class BatchJob {
  private final String script;
  private final Map<SbatchOption, String> options;
  private final Map<String, String> environment;
  private final List<String> arguments;
  private final int allMailEvents;

  private BatchJob(Builder builder) {
    script = builder.script;
    options = new EnumMap<>(builder.options);
    environment = Map.copyOf(builder.environment);
    arguments = builder.arguments;
    allMailEvents = builder.allMailEvents;
  }

  /**
   * Begins a job that runs a script.
   *
   * @param text the script, which begins with {@code #!}
   * @return a builder with the script's {@code #SBATCH} options
   * @throws IllegalArgumentException if sbatch would refuse the script, or an option is not known
   */
  public static Builder script(String text) {
    return new Builder(text, "sbatch").options(ScriptText.directives(text));
  }

  /**
   * Begins a job that runs a shell command, as {@code sbatch --wrap} does.
   *
   * @param command what {@code /bin/sh} runs
   * @return a builder
   */
  public static Builder command(String command) {
    return new Builder("#!/bin/sh\n" + ScriptText.withoutNul(command) + "\n", "wrap");
  }

  String text() {
    return script;
  }

  Optional<String> option(SbatchOption option) {
    return Optional.ofNullable(options.get(option));
  }

  /** The events of every --mail-type, not only of the last. */
  int allMailEvents() {
    return allMailEvents;
  }

  Map<String, String> environment() {
    return environment;
  }

  List<String> arguments() {
    return arguments;
  }

  /**
   * Collects the settings of a job. A malformed value throws {@link IllegalArgumentException} at
   * once. Not for use by several threads.
   */
  public static final class Builder {
    private final String script;
    private final Map<SbatchOption, String> options = new EnumMap<>(SbatchOption.class);
    private final Map<String, String> environment = new HashMap<>(System.getenv());
    private List<String> arguments = List.of();
    private int allMailEvents;

    private Builder(String script, String name) {
      this.script = script;
      options.put(SbatchOption.JOB_NAME, name);
      environment.remove("SLURM_JWT");
    }

    /**
     * Sets options as sbatch takes them.
     *
     * @param words such as {@code "--mem=4G", "-c", "8"}
     * @return this builder
     */
    public Builder options(String... words) {
      return options(List.of(words));
    }

    private Builder options(List<String> words) {
      List<Map.Entry<SbatchOption, String>> given = SbatchOption.parse(words);
      List<SbatchOption> named = given.stream().map(Map.Entry::getKey).toList();
      if (named.contains(SbatchOption.MEM) && named.contains(SbatchOption.MEM_PER_CPU)) {
        throw new IllegalArgumentException("--mem and --mem-per-cpu are mutually exclusive");
      }
      given.forEach(option -> set(option.getKey(), option.getValue()));
      return this;
    }

    /**
     * Sets the name ({@code --job-name}).
     *
     * @param name any text
     * @return this builder
     */
    public Builder name(String name) {
      return set(SbatchOption.JOB_NAME, name);
    }

    /**
     * Sets the partition ({@code --partition}).
     *
     * @param name one, or several with commas
     * @return this builder
     */
    public Builder partition(String name) {
      return set(SbatchOption.PARTITION, name);
    }

    /**
     * Sets the account ({@code --account}).
     *
     * @param name the account
     * @return this builder
     */
    public Builder account(String name) {
      return set(SbatchOption.ACCOUNT, name);
    }

    /**
     * Sets the QOS ({@code --qos}).
     *
     * @param name the QOS
     * @return this builder
     */
    public Builder qos(String name) {
      return set(SbatchOption.QOS, name);
    }

    /**
     * Sets the comment ({@code --comment}).
     *
     * @param text any text
     * @return this builder
     */
    public Builder comment(String text) {
      return set(SbatchOption.COMMENT, text);
    }

    /**
     * Sets the number of nodes ({@code --nodes}).
     *
     * @param count at least 1
     * @return this builder
     */
    public Builder nodes(int count) {
      return set(SbatchOption.NODES, Integer.toString(count));
    }

    /**
     * Sets the number of tasks ({@code --ntasks}).
     *
     * @param count at least 1
     * @return this builder
     */
    public Builder tasks(int count) {
      return set(SbatchOption.NTASKS, Integer.toString(count));
    }

    /**
     * Sets the CPUs of each task ({@code --cpus-per-task}).
     *
     * @param count at least 1
     * @return this builder
     */
    public Builder cpusPerTask(int count) {
      return set(SbatchOption.CPUS_PER_TASK, Integer.toString(count));
    }

    /**
     * Sets the memory on each node ({@code --mem}).
     *
     * @param mebibytes 0 for all of it
     * @return this builder
     */
    public Builder memoryMiB(long mebibytes) {
      return set(SbatchOption.MEM, Long.toString(mebibytes));
    }

    /**
     * Sets the generic resources on each node ({@code --gres}).
     *
     * @param list such as {@code gpu:2}
     * @return this builder
     */
    public Builder gres(String list) {
      return set(SbatchOption.GRES, list);
    }

    /**
     * Sets the time limit ({@code --time}).
     *
     * @param limit positive; rounded up to minutes
     * @return this builder
     */
    public Builder timeLimit(Duration limit) {
      return set(SbatchOption.TIME, Long.toString(OptionValues.minutes(limit)));
    }

    /**
     * Sets what the job waits for ({@code --dependency}).
     *
     * @param expression such as {@code afterok:7}
     * @return this builder
     */
    public Builder dependency(String expression) {
      return set(SbatchOption.DEPENDENCY, expression);
    }

    /**
     * Sets the tasks of an array ({@code --array}).
     *
     * @param indexes such as {@code 0-99%10}
     * @return this builder
     */
    public Builder array(String indexes) {
      return set(SbatchOption.ARRAY, indexes);
    }

    /**
     * Sets the working directory ({@code --chdir}).
     *
     * @param path a path on the nodes; by default, this process's directory
     * @return this builder
     */
    public Builder workDir(String path) {
      return set(SbatchOption.CHDIR, path);
    }

    /**
     * Sets the file for standard output ({@code --output}).
     *
     * @param pattern such as {@code out-%j.log}
     * @return this builder
     */
    public Builder output(String pattern) {
      return set(SbatchOption.OUTPUT, pattern);
    }

    /**
     * Sets the file for standard error ({@code --error}).
     *
     * @param pattern such as {@code err-%j.log}
     * @return this builder
     */
    public Builder error(String pattern) {
      return set(SbatchOption.ERROR, pattern);
    }

    /**
     * Submits the job held ({@code --hold}).
     *
     * @return this builder
     */
    public Builder hold() {
      return set(SbatchOption.HOLD, "");
    }

    /**
     * Sets the script's arguments.
     *
     * @param values {@code $1}, {@code $2} and so on
     * @return this builder
     */
    public Builder arguments(String... values) {
      arguments = Stream.of(values).map(ScriptText::withoutNul).toList();
      return this;
    }

    /**
     * Replaces the job's environment. By default it is this process's, without {@code SLURM_JWT}. A
     * server should replace it, so that its own secrets stay out of jobs.
     *
     * @param variables all variables that the job gets beside Slurm's own
     * @return this builder
     */
    public Builder environment(Map<String, String> variables) {
      environment.clear();
      variables.forEach(this::variable);
      return this;
    }

    /**
     * Adds a variable to the job's environment.
     *
     * @param name not empty, and without {@code =}
     * @param value any text
     * @return this builder
     */
    public Builder variable(String name, String value) {
      if (name.isEmpty() || name.contains("=")) {
        throw new IllegalArgumentException("'" + name + "' cannot be the name of a variable");
      }
      environment.put(ScriptText.withoutNul(name), ScriptText.withoutNul(value));
      return this;
    }

    /** {@return the job} */
    public BatchJob build() {
      return new BatchJob(this);
    }

    private Builder set(SbatchOption option, String value) {
      option.check(value);
      option.opposite().ifPresent(options::remove);
      options.put(option, value);
      if (option == SbatchOption.MAIL_TYPE) {
        allMailEvents |= OptionValues.mailEvents(value);
      }
      return this;
    }
  }
}
