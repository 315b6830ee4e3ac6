package baton.client;

import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of sbatch that this library knows. A constant's name gives the long form. */
enum SbatchOption {
  ACCOUNT('A', Value.TEXT),
  ARRAY('a', Value.TEXT),
  CHDIR('D', Value.TEXT),
  COMMENT(Value.TEXT),
  CONSTRAINT('C', Value.TEXT),
  CPUS_PER_TASK('c', Value.SMALL_COUNT),
  DEPENDENCY('d', Value.TEXT),
  ERROR('e', Value.TEXT),
  EXCLUDE('x', Value.HOSTS),
  EXCLUSIVE(Value.NONE),
  EXPORT(Value.ALL),
  GPUS('G', Value.TEXT),
  GPUS_PER_NODE(Value.TEXT),
  GRES(Value.TEXT),
  HOLD('H', Value.NONE),
  IGNORE_PBS(Value.NONE),
  INPUT('i', Value.TEXT),
  JOB_NAME('J', Value.TEXT),
  LICENSES('L', Value.TEXT),
  MAIL_TYPE(Value.MAIL_EVENTS),
  MAIL_USER(Value.TEXT),
  MEM(Value.MEMORY),
  MEM_PER_CPU(Value.MEMORY),
  NICE(Value.NICENESS),
  NO_REQUEUE(Value.NONE),
  NODELIST('w', Value.HOSTS),
  NODES('N', Value.RANGE),
  NTASKS('n', Value.COUNT),
  NTASKS_PER_NODE(Value.SMALL_COUNT),
  OPEN_MODE(Value.OPEN_MODE),
  OUTPUT('o', Value.TEXT),
  PARTITION('p', Value.TEXT),
  QOS('q', Value.TEXT),
  REQUEUE(Value.NONE),
  RESERVATION(Value.TEXT),
  SIGNAL(Value.WARNING),
  TIME('t', Value.TIME),
  WCKEY(Value.TEXT);

  private enum Value {
    NONE,
    TEXT,
    COUNT,
    SMALL_COUNT,
    RANGE,
    MEMORY,
    TIME,
    HOSTS,
    MAIL_EVENTS,
    ALL,
    NICENESS,
    OPEN_MODE,
    WARNING
  }

  /** A long form with its value, or a letter with its value. */
  private static final Pattern WORD =
      Pattern.compile("(--[^=]+)(?:=(.*))?|(-[^-])(.+)?", Pattern.DOTALL);

  private final String longForm = "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final String shortForm;
  private final Value value;

  SbatchOption(Value value) {
    this.shortForm = "";
    this.value = value;
  }

  SbatchOption(char letter, Value value) {
    this.shortForm = "-" + letter;
    this.value = value;
  }

  /** The options and their values, in order. One without a value comes with an empty text. */
  static List<Map.Entry<SbatchOption, String>> parse(List<String> words) {
    List<Map.Entry<SbatchOption, String>> given = new ArrayList<>();
    Iterator<String> rest = words.iterator();
    while (rest.hasNext()) {
      String word = rest.next();
      Matcher parts = WORD.matcher(word);
      if (!parts.matches()) {
        throw new IllegalArgumentException("'" + word + "' is not an option");
      }
      boolean isLong = parts.group(1) != null;
      SbatchOption option = named(parts.group(isLong ? 1 : 3));
      String attached = parts.group(isLong ? 2 : 4);
      if (attached == null && option.value != Value.NONE && !rest.hasNext()) {
        throw new IllegalArgumentException(option.longForm + " needs a value");
      }
      String text = attached != null ? attached : option.value == Value.NONE ? "" : rest.next();
      given.add(Map.entry(option, text));
    }
    return given;
  }

  private static SbatchOption named(String form) {
    if (form.equals("--tasks-per-node")) {
      return NTASKS_PER_NODE;
    }
    return Stream.of(values())
        .filter(option -> option.longForm.equals(form) || option.shortForm.equals(form))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "baton-client does not know the option "
                    + form
                    + ". It knows "
                    + Stream.of(values())
                        .map(one -> one.longForm)
                        .collect(Collectors.joining(" "))));
  }

  /** The option that this one replaces. */
  Optional<SbatchOption> opposite() {
    return switch (this) {
      case MEM -> Optional.of(MEM_PER_CPU);
      case MEM_PER_CPU -> Optional.of(MEM);
      case REQUEUE -> Optional.of(NO_REQUEUE);
      case NO_REQUEUE -> Optional.of(REQUEUE);
      default -> Optional.empty();
    };
  }

  /** Throws if the text is no value of this option. The controller judges names. */
  void check(String text) {
    try {
      var _ =
          switch (value) {
            case NONE -> OptionValues.nothing(text);
            case TEXT -> ScriptText.withoutNul(text);
            case COUNT -> OptionValues.count(text, Integer.MAX_VALUE);
            case SMALL_COUNT -> OptionValues.count(text, NoVal.NO_VAL16 - 1);
            case RANGE -> OptionValues.range(text);
            case MEMORY -> OptionValues.mebibytes(text);
            case TIME -> OptionValues.minutes(text);
            case HOSTS -> OptionValues.hosts(text);
            case ALL -> OptionValues.all(text);
            case NICENESS -> OptionValues.niceness(text);
            case OPEN_MODE -> OptionValues.openMode(text);
            case WARNING -> OptionValues.warning(text);
            case MAIL_EVENTS -> OptionValues.mailEvents(text);
          };
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(longForm + "=" + text + ": " + wrong.getMessage(), wrong);
    }
  }
}
