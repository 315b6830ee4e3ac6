package baton.controller.rules.gres;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A part of a request for generic resources, as clients of each release write it: {@code
 * gres:gpu:a100:2}, {@code gres/gpu:a100=2}, {@code gpu}.
 *
 * @param name such as gpu
 * @param type null for none
 * @param count how many, 1 if nothing is said
 */
record GresItem(String name, String type, long count) {
  private static final Pattern COUNT = Pattern.compile("([0-9]{1,18})([kmgtp]?)");
  private static final String UNITS = "kmgtp";
  private static final int BITS_OF_UNIT = 10;

  /** Other things that are asked for in the same words. */
  private static final Pattern OTHER =
      Pattern.compile("(cpu|mem|node|billing|energy|license|bb|fs|vmem|pages|ic)([/=:].*)?");

  /**
   * The parts of a text; empty if it is none. Nothing, {@code none} and other resources are left
   * out.
   */
  static Optional<List<GresItem>> parse(String text) {
    List<GresItem> items = new ArrayList<>();
    for (String part : text == null || text.isEmpty() ? new String[0] : text.split(",", -1)) {
      String item = part.replaceFirst("^gres[:/]", "");
      if (item.isEmpty() || item.equalsIgnoreCase("none") || OTHER.matcher(item).matches()) {
        continue;
      }
      Optional<GresItem> read = one(item);
      if (read.isEmpty()) {
        return Optional.empty();
      }
      items.add(read.get());
    }
    return Optional.of(items);
  }

  private static Optional<GresItem> one(String item) {
    int equals = item.indexOf('=');
    String[] words = (equals < 0 ? item : item.substring(0, equals)).split(":", -1);
    String last = equals < 0 ? words[words.length - 1] : item.substring(equals + 1);
    long count = equals < 0 && words.length == 1 ? -1 : count(last);
    if (equals >= 0 && count < 0) {
      return Optional.empty();
    }
    int named = words.length - (equals < 0 && count >= 0 ? 1 : 0);
    if (words[0].isEmpty()) {
      return Optional.empty();
    }
    String type = String.join(":", Arrays.asList(words).subList(1, Math.max(1, named)));
    return Optional.of(new GresItem(words[0], type.isEmpty() ? null : type, count < 0 ? 1 : count));
  }

  /** True unless the item names another kind of resource. */
  static boolean isGres(String item) {
    return !OTHER.matcher(item).matches();
  }

  /** A number, with a unit of 1024 if there is one; -1 for anything else. */
  static long count(String text) {
    Matcher parts = COUNT.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return -1;
    }
    int unit = parts.group(2).isEmpty() ? 0 : UNITS.indexOf(parts.group(2)) + 1;
    long number = Long.parseLong(parts.group(1));
    long most = Long.MAX_VALUE >> (BITS_OF_UNIT * unit);
    return number > most ? -1 : number << (BITS_OF_UNIT * unit);
  }
}
