package baton.dist.page;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code Screenshots CLUSTER SCRATCH PREFIX TOKEN OPERATOR_TOKEN PATTERN [NAME=FRAGMENT...]}:
 * pictures of the navigation's views and the named ones, if their names match. The migration and
 * the views after it are the operator's. {@code bin/tools/screenshots} starts it.
 */
final class Screenshots {
  private static final int WIDE = 1360;
  private static final int PHONE = 390;
  private static final int SHORTEST = 720;
  private static final int TALLEST = 1800;

  /** Notes when a view first has content, and when its last part has arrived. */
  private static final String STOPWATCH =
      """
      new MutationObserver(() => {
        if (!document.querySelector('main .card, main .stat')) return;
        window.firstMs ??= performance.now();
        if (document.querySelector('.loading')) window.allMs = undefined;
        else window.allMs ??= performance.now();
      }).observe(document, { childList: true, subtree: true });
      """;

  private final Browser browser;
  private final String prefix;

  private Screenshots(Browser browser, String prefix) {
    this.browser = browser;
    this.prefix = prefix;
  }

  public static void main(String[] words) throws IOException {
    try (Browser browser = new Browser(words[0], Path.of(words[1]))) {
      browser.beforeEachPage(STOPWATCH);
      browser.open("#token=" + words[3]);
      Screenshots screenshots = new Screenshots(browser, words[2]);
      Map<String, String> views = screenshots.navigation();
      for (String named : List.of(words).subList(6, words.length)) {
        views.put(named.split("=", 2)[0], named.split("=", 2)[1]);
      }
      views.keySet().removeIf(name -> !name.matches(words[5]));
      for (Map.Entry<String, String> view : views.entrySet()) {
        if (view.getValue().equals("#/migration")) {
          browser.open("#token=" + words[4]);
          browser.awaitText("header nav", "Migration");
        }
        screenshots.take(view.getKey(), view.getValue());
      }
    }
  }

  private Map<String, String> navigation() {
    browser.await("first view", () -> browser.holds("window.allMs"));
    Map<String, String> views = new LinkedHashMap<>();
    String links =
        "return [...document.querySelectorAll('header nav a')]"
            + ".map(a => [a.textContent.trim().toLowerCase(), a.hash])";
    for (Object link : (List<?>) browser.driver().executeScript(links)) {
      List<?> parts = (List<?>) link;
      views.put(parts.get(0).toString(), parts.get(1).toString());
    }
    return views;
  }

  private void take(String name, String fragment) throws IOException {
    browser.resize(WIDE, SHORTEST);
    if (fragment.equals("#/login")) {
      browser.forgetCookies();
    }
    browser.open(fragment);
    browser.await("first data of " + name, () -> browser.holds("window.firstMs"));
    if (browser.holds("document.querySelector('.card .loading')")) {
      browser.screenshot(Path.of(String.join("-", prefix, name, "loading") + ".png"));
    }
    browser.await("data of " + name, () -> browser.holds("window.allMs"));
    System.out.printf(
        "%-14s first data after %5d ms, all after %5d ms%n",
        name, number("window.firstMs"), number("window.allMs"));
    browser.text("[role=alert]").lines().forEach(alert -> System.out.println("  WRONG: " + alert));
    for (int width : List.of(WIDE, PHONE)) {
      browser.resize(width, SHORTEST);
      browser.resize(width, Math.min(TALLEST, number("document.documentElement.scrollHeight")));
      if (browser.holds("document.documentElement.scrollWidth > innerWidth")) {
        System.out.println("  WRONG: wider than " + width + " pixels");
      }
      for (String scheme : List.of("light", "dark")) {
        browser.prefer(scheme);
        String size = width == WIDE ? "wide" : "phone";
        browser.screenshot(Path.of(String.join("-", prefix, name, size, scheme) + ".png"));
      }
    }
    browser.errors().forEach(error -> System.out.println("  WRONG: " + error));
  }

  private int number(String expression) {
    return ((Number) browser.driver().executeScript("return " + expression)).intValue();
  }
}
