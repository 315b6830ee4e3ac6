package baton.protocol.type;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads one host list expression. Items are parted by commas, blanks and line ends; within an item
 * each pair of brackets holds numbers and ranges.
 *
 * <p>With several brackets the last one becomes ranges, and the others multiply the names before
 * it. Slurm's order of these is the second-last bracket outermost and the first innermost; clients
 * see it, so it is kept.
 */
final class HostListParser {
  private static final String SEPARATORS = "\t, \n";
  private static final int QUOTED_LENGTH = 60;

  private final String text;
  private final HostList.Gatherer gatherer = new HostList.Gatherer();
  private long hosts;
  private long characters;

  HostListParser(String text) {
    this.text = text;
  }

  /** The numbers between one pair of brackets, one after the other. */
  private record Numbers(long low, long high, int width) {}

  /** Literals with a bracket between each two. */
  private record Item(List<String> literals, List<List<Numbers>> brackets) {}

  List<HostRange> parse() throws HostListException {
    items().forEach(this::expand);
    return gatherer.ranges;
  }

  HostList.Extent extent() throws HostListException {
    items();
    return new HostList.Extent(hosts, characters);
  }

  /** Reads and checks the whole text, at a cost that follows its length alone. */
  private List<Item> items() throws HostListException {
    if (text.length() > HostList.MAX_EXPRESSION) {
      throw new HostListException("host list of " + text.length() + " characters is too long");
    }
    List<Item> items = new ArrayList<>();
    int start = 0;
    while (start < text.length()) {
      if (SEPARATORS.indexOf(text.charAt(start)) >= 0) {
        start++;
        continue;
      }
      int end = endOfItem(start);
      items.add(item(text.substring(start, end)));
      start = end;
    }
    return items;
  }

  private int endOfItem(int start) throws HostListException {
    boolean inside = false;
    int end = start;
    for (; end < text.length(); end++) {
      char c = text.charAt(end);
      if (!inside && SEPARATORS.indexOf(c) >= 0) {
        break;
      }
      if (c < ' ' && c != '\t' && c != '\n') {
        throw wrong("control character in host list", text.substring(start, end));
      }
      if (c == '[' || c == ']') {
        if (inside == (c == '[')) {
          throw wrong("unbalanced brackets in host list", text.substring(start, end + 1));
        }
        inside = !inside;
      }
    }
    if (inside) {
      throw wrong("'[' without ']' in host list", text.substring(start, end));
    }
    return end;
  }

  private Item item(String item) throws HostListException {
    List<String> literals = new ArrayList<>();
    List<List<Numbers>> brackets = new ArrayList<>();
    int start = 0;
    for (int open = item.indexOf('['); open >= 0; open = item.indexOf('[', start)) {
      int close = item.indexOf(']', open);
      literals.add(item.substring(start, open));
      brackets.add(numbers(item.substring(open + 1, close)));
      start = close + 1;
    }
    literals.add(item.substring(start));
    Item read = new Item(literals, brackets);
    count(read, item);
    return read;
  }

  /** Refuses before expansion, so that brackets that multiply cost nothing. */
  private void count(Item item, String written) throws HostListException {
    long names = 1;
    long longest = 0;
    for (String literal : item.literals) {
      longest += literal.length();
    }
    for (List<Numbers> bracket : item.brackets) {
      long count = 0;
      int digits = 0;
      for (Numbers n : bracket) {
        count += n.high - n.low + 1;
        digits = Math.max(digits, Math.max(n.width, Long.toString(n.high).length()));
      }
      names = Math.min(names * count, HostList.MAX_HOSTS + 1);
      longest += digits;
    }
    hosts += names;
    characters += names * longest;
    if (hosts > HostList.MAX_HOSTS) {
      throw wrong("host list of more than " + HostList.MAX_HOSTS + " hosts", written);
    }
    if (longest > HostList.MAX_NAME && !item.brackets.isEmpty()) {
      throw wrong("host name of more than " + HostList.MAX_NAME + " characters", written);
    }
    if (characters > HostList.MAX_CHARACTERS) {
      throw wrong("host names of more than " + HostList.MAX_CHARACTERS + " characters", written);
    }
  }

  private void expand(Item item) {
    int last = item.brackets.size() - 1;
    if (last < 0) {
      gatherer.add(HostRange.ofHost(item.literals.get(0)));
      return;
    }
    List<List<String>> wheels = new ArrayList<>();
    for (List<Numbers> bracket : item.brackets.subList(0, last)) {
      wheels.add(written(bracket));
    }
    int[] positions = new int[last];
    do {
      StringBuilder prefix = new StringBuilder(item.literals.get(0));
      for (int i = 0; i < last; i++) {
        prefix.append(wheels.get(i).get(positions[i])).append(item.literals.get(i + 1));
      }
      addRanges(prefix.toString(), item.brackets.get(last), item.literals.get(last + 1));
    } while (advance(positions, wheels));
  }

  private static List<String> written(List<Numbers> bracket) {
    List<String> written = new ArrayList<>();
    for (Numbers n : bracket) {
      HostRange numbers = new HostRange("", n.low, n.high, n.width, false);
      for (int i = 0; i < numbers.count(); i++) {
        written.add(numbers.host(i));
      }
    }
    return written;
  }

  /** Goes to the next combination, the first bracket fastest; false after the last one. */
  private static boolean advance(int[] positions, List<List<String>> wheels) {
    for (int i = 0; i < positions.length; i++) {
      if (++positions[i] < wheels.get(i).size()) {
        return true;
      }
      positions[i] = 0;
    }
    return false;
  }

  private void addRanges(String prefix, List<Numbers> numbers, String suffix) {
    for (Numbers n : numbers) {
      HostRange range = new HostRange(prefix, n.low, n.high, n.width, false);
      if (suffix.isEmpty()) {
        gatherer.add(range);
        continue;
      }
      for (int i = 0; i < range.count(); i++) {
        gatherer.add(HostRange.single(range.host(i) + suffix));
      }
    }
  }

  private static List<Numbers> numbers(String bracket) throws HostListException {
    List<Numbers> numbers = new ArrayList<>();
    int start = 0;
    while (true) {
      int comma = bracket.indexOf(',', start);
      numbers.add(range(bracket.substring(start, comma < 0 ? bracket.length() : comma)));
      if (comma < 0) {
        return numbers;
      }
      start = comma + 1;
    }
  }

  /** One number, or two with a hyphen; blanks before a number count towards its width. */
  private static Numbers range(String range) throws HostListException {
    int hyphen = range.indexOf('-');
    String first = hyphen < 0 ? range : range.substring(0, hyphen);
    long low = number(first, range);
    // "5-" means 5 in Slurm.
    boolean open = hyphen < 0 || hyphen == range.length() - 1;
    long high = open ? low : number(range.substring(hyphen + 1), range);
    if (low > high) {
      throw wrong("range runs backwards in host list", range);
    }
    if (high - low >= HostList.MAX_RANGE) {
      throw wrong("too many hosts in one range (at most " + HostList.MAX_RANGE + ")", range);
    }
    return new Numbers(low, high, first.length());
  }

  private static long number(String digits, String range) throws HostListException {
    int start = 0;
    while (start < digits.length() && SEPARATORS.indexOf(digits.charAt(start)) >= 0) {
      start++;
    }
    for (int i = start; i < digits.length(); i++) {
      if (!HostRange.isDigit(digits.charAt(i))) {
        throw wrong("invalid range in host list", range);
      }
    }
    if (start == digits.length() || digits.length() > HostRange.MAX_DIGITS) {
      throw wrong("invalid range in host list", range);
    }
    return Long.parseLong(digits, start, digits.length(), 10);
  }

  private static HostListException wrong(String what, String part) {
    String quoted = part.length() > QUOTED_LENGTH ? part.substring(0, QUOTED_LENGTH) + "..." : part;
    return new HostListException(what + ": \"" + quoted + "\"");
  }
}
