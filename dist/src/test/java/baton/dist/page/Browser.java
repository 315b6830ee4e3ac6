package baton.dist.page;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.AddHasCdp;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.chromium.ChromiumDriverCommandExecutor;
import org.openqa.selenium.chromium.HasCdp;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.RemoteExecuteMethod;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.ClientConfig;

/**
 * Chromium inside a test cluster's network namespace. It reaches the controller's loopback address
 * and nothing outside the cluster. chromedriver stays outside, and talks to it through a pipe.
 */
final class Browser implements AutoCloseable {
  private static final String PAGE = "http://127.0.0.1:8080/";
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 100;

  private final RemoteWebDriver driver;
  private final HasCdp devTools;

  /**
   * @param scratch an empty directory for the profile
   */
  Browser(String cluster, Path scratch) throws IOException {
    Path launcher = scratch.resolve("chromium");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec ip netns exec %s %s \"$@\"\n".formatted(cluster, onPath("chromium")));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(launcher.toFile())
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--hide-scrollbars",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-pipe",
                "--user-data-dir=" + scratch.resolve("profile"));
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox");
    }
    options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(onPath("chromedriver").toFile())
            .build();
    // The class ChromeDriver needs Selenium Manager, which downloads browsers.
    AddHasCdp commands = new AddHasCdp();
    driver =
        new RemoteWebDriver(
            new ChromiumDriverCommandExecutor(
                service, commands.getAdditionalCommands(), ClientConfig.defaultConfig()),
            options);
    devTools = commands.getImplementation(options, new RemoteExecuteMethod(driver));
  }

  private static Path onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(program + ": run bin/lib/packages web"));
  }

  RemoteWebDriver driver() {
    return driver;
  }

  /** Runs a script in every page that is loaded from now on, before the page's own. */
  void beforeEachPage(String script) {
    devTools.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
  }

  /** Loads the page anew, at a fragment such as {@code #/jobs/7}. */
  void open(String fragment) {
    driver.get("about:blank");
    driver.get(PAGE + fragment);
  }

  void forgetCookies() {
    devTools.executeCdpCommand("Network.clearBrowserCookies", Map.of());
  }

  void resize(int width, int height) {
    devTools.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Prefers {@code light} or {@code dark}. */
  void prefer(String scheme) {
    devTools.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  boolean holds(String expression) {
    return Boolean.TRUE.equals(driver.executeScript("return Boolean(" + expression + ")"));
  }

  /** The text of all matching elements, read at once, since the page may redraw at any time. */
  String text(String selector) {
    return (String)
        driver.executeScript(
            "return [...document.querySelectorAll(arguments[0])].map(e => e.textContent).join('\\n')",
            selector);
  }

  void awaitText(String selector, String text) {
    await("'" + text + "' in " + selector, () -> text(selector).contains(text));
  }

  WebElement find(By what) {
    await(what.toString(), () -> !driver.findElements(what).isEmpty());
    return driver.findElement(what);
  }

  /** Clicks the link or button with this text, in the open dialog if there is one. */
  void click(String label) {
    await("'" + label + "' to click", () -> tryClick(label));
  }

  /** False if it is not there yet, or if the page has redrawn or covered it meanwhile. */
  private boolean tryClick(String label) {
    String within = holds("document.querySelector('dialog[open]')") ? "//dialog" : "";
    By control =
        By.xpath(within + "//*[self::a or self::button][normalize-space()='" + label + "']");
    try {
      driver.findElement(control).click();
      return true;
    } catch (NoSuchElementException
        | StaleElementReferenceException
        | ElementNotInteractableException notNow) {
      return false;
    }
  }

  void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "no %s; the page says: %s; its console: %s".formatted(what, text("body"), errors()));
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for " + what, e);
      }
    }
  }

  /** The console's warnings and errors since the last call. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(LogEntry::getMessage)
        .toList();
  }

  void screenshot(Path file) throws IOException {
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
