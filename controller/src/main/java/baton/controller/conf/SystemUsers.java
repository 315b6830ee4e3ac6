package baton.controller.conf;

import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Users as the system knows them, LDAP and the like included: asks {@code getent}, which goes
 * through the name service switch. Meant for start and reconfiguration, not for every request.
 */
public final class SystemUsers implements UserLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Of a directory that takes 100 ms for each. */
  private static final int MOST_NAMES = 200;

  /** Of one that takes half a second. */
  private static final int MOST_NUMBERS = 50;

  private static final Duration TIMEOUT_FOR_MANY = Duration.ofSeconds(30);

  @Override
  public OptionalLong uid(String name) {
    if (isNumber(name)) {
      return OptionalLong.of(Long.parseLong(name));
    }
    if (!Getent.isName(name)) {
      return OptionalLong.empty();
    }
    return Getent.ask("passwd", List.of(name), TIMEOUT).stream()
        .limit(1)
        .filter(Getent::hasId)
        .mapToLong(Getent::id)
        .findFirst();
  }

  /** A process for each of thousands of users would take a minute. */
  @Override
  public Map<String, Long> uids(Collection<String> names) {
    Map<String, Long> ids = new HashMap<>();
    List<String> numbers = names.stream().filter(SystemUsers::isNumber).distinct().toList();
    for (int from = 0; from < numbers.size(); from += MOST_NUMBERS) {
      addNumbers(numbers.subList(from, Math.min(numbers.size(), from + MOST_NUMBERS)), ids);
    }
    List<String> asked =
        names.stream().filter(name -> !isNumber(name) && Getent.isName(name)).distinct().toList();
    for (int from = 0; from < asked.size(); from += MOST_NAMES) {
      List<String> some = asked.subList(from, Math.min(asked.size(), from + MOST_NAMES));
      Map<String, Long> found = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      for (String[] entry : Getent.askPatiently("passwd", some, TIMEOUT_FOR_MANY, TIMEOUT)) {
        if (Getent.hasId(entry)) {
          found.put(entry[0], Getent.id(entry));
        }
      }
      // a directory may write names otherwise than they are asked for
      List<String> matched = some.stream().filter(found::containsKey).toList();
      matched.forEach(name -> ids.put(name, found.get(name)));
      if (matched.size() < found.size()) {
        // as alice@domain for alice: only single questions tell which answer is whose
        some.stream()
            .filter(name -> !ids.containsKey(name))
            .forEach(name -> uid(name).ifPresent(id -> ids.put(name, id)));
      }
    }
    return ids;
  }

  /** Student and staff numbers are logins at some sites. */
  private static void addNumbers(List<String> numbers, Map<String, Long> ids) {
    List<String[]> told = Getent.askIds(numbers, TIMEOUT_FOR_MANY);
    if (told.size() == numbers.size()) {
      for (int i = 0; i < told.size(); i++) {
        ids.put(numbers.get(i), Long.parseLong(told.get(i)[0]));
      }
    } else if (numbers.size() > 1) {
      // only single questions tell which answer is whose; before coreutils 8.31, id takes no more
      numbers.forEach(one -> addNumbers(List.of(one), ids));
    }
  }

  private static boolean isNumber(String name) {
    return name.matches("[0-9]{1,10}");
  }

  @Override
  public Map<Uid, String> names(Collection<Uid> users) {
    return names(users, TIMEOUT_FOR_MANY);
  }

  /**
   * The names of these users; without those that the system does not know, or cannot tell.
   *
   * @param timeout for each thousand of them
   */
  public Map<Uid, String> names(Collection<Uid> users, Duration timeout) {
    return Getent.names("passwd", users, Uid::of, timeout);
  }
}
