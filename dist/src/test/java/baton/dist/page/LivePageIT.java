package baton.dist.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.interactions.Actions;

/** The live page in Chromium, on a cluster with real munged, slurmd and clients. */
@Execution(ExecutionMode.SAME_THREAD)
class LivePageIT {
  private static final String STATE = ".page-head .badge";

  /** More than the six connections that a browser opens to one host. */
  private static final int MANY_TABS = 7;

  @TempDir static Path scratch;
  private static TestCluster cluster;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(scratch);
    browser = new Browser(cluster.name(), scratch);
    browser.resize(1360, 900);
  }

  @AfterAll
  static void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.destroy();
    }
  }

  @AfterEach
  void theConsoleHasNoErrors() {
    // In this order: a page that lost its cookie would log refusals.
    browser.driver().get("about:blank");
    browser.forgetCookies();
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void aJobAppearsRunsAndEndsWithoutAReload() throws Exception {
    browser.open("#/?q=lifecycle");
    browser.awaitText("main", "No job matches");
    browser.awaitText("#connection", "Live");
    browser.driver().executeScript("window.sameDocument = true");

    Path end = cluster.file("end");
    String script = "until [ -e " + end + " ]; do sleep 0.2; done; exit 3";
    String id = cluster.submit("alice", "-H", "-J", "lifecycle", "--wrap", script);
    browser.awaitText("tbody", "JobHeldUser");
    cluster.as("alice", "scontrol", "release", id);
    browser.awaitText("tbody .badge", "Running");
    browser.click(id);
    browser.awaitText(STATE, "Running");
    Files.createFile(end);
    browser.awaitText(STATE, "Failed");
    browser.awaitText(".facts", "exit code 3");
    assertTrue(browser.holds("window.sameDocument"));
  }

  @Test
  void aUserLogsInAndCancelsAfterAQuestion() throws Exception {
    String id = cluster.submit("alice", "--wrap", "sleep 3000");
    browser.open("#/jobs/" + id);
    browser.awaitText(STATE, "Running");
    assertEquals("", browser.text("main button"));

    browser.click("Log in");
    browser.find(By.name("token")).sendKeys(token("alice"), Keys.ENTER);
    browser.click("Cancel…");
    browser.awaitText("dialog[open]", "Cancel job " + id + "?");
    // The focus is on the harmless answer.
    new Actions(browser.driver()).sendKeys(Keys.ENTER).perform();
    browser.await("closed dialog", () -> browser.text("dialog").isEmpty());
    assertEquals("RUNNING", squeue(id, "%T"));

    confirm("Cancel");
    browser.awaitText(STATE, "Cancelled");
    assertEquals("CANCELLED", squeue(id, "%T"));

    browser.click("Log out");
    browser.awaitText("header", "Log in");
  }

  @Test
  void aWaitingJobIsExplainedHeldAndReleased() throws Exception {
    String id = cluster.submit("alice", "--begin=now+1day", "--wrap", "true");
    logInByLink("alice", id);
    browser.awaitText(".explanation", "BeginTime");
    browser.find(By.cssSelector("[aria-label='When it starts'] time"));
    confirm("Hold");
    browser.awaitText(".explanation", "JobHeldUser");
    assertEquals("JobHeldUser", squeue(id, "%r"));
    confirm("Release");
    browser.awaitText("main button", "Hold…");
    assertFalse(squeue(id, "%r").contains("Held"));
  }

  @Test
  void theJobOfAnotherUserCannotBeCancelled() throws Exception {
    String id = cluster.submit("alice", "-H", "--wrap", "true");
    logInByLink("bob", id);
    browser.awaitText("header nav", "Controllers");
    assertFalse(browser.text("header nav").contains("Migration"));
    confirm("Cancel");
    browser.find(By.cssSelector("dialog [role=alert]"));
    assertEquals("PENDING", squeue(id, "%T"));
    List<String> errors = browser.errors();
    assertTrue(errors.size() == 1 && errors.get(0).contains("403"), errors::toString);
  }

  @Test
  void hostileNamesStayText() throws Exception {
    String name = "hostile\"'><img src=x onerror=alert(1)></td><script>alert(2)</script>&amp;${1}";
    String id = cluster.submit("bob", "-H", "-J", name, "--comment", name, "--wrap", "true");
    browser.open("");
    browser.find(By.cssSelector("input[type=search]")).sendKeys(name.substring(0, 16));
    browser.await("one match", () -> browser.text(".job-name").equals(name));
    assertFalse(browser.holds("document.querySelector('main img, main script')"));
    browser.click(id);
    browser.await("the name", () -> browser.text("#name").equals(name));
    browser.awaitText(".facts", name);
    assertFalse(browser.holds("document.querySelector('main img, main script')"));
  }

  @Test
  void anArrayIsOneRowAndTheKeyboardOpensIt() throws Exception {
    String id = cluster.submit("bob", "-H", "-J", "sweep", "--array=1-500", "--wrap", "true");
    browser.open("#/?q=sweep&utm_source=mail"); // a stray parameter changes nothing
    browser.awaitText("tbody", "500 pending");
    assertEquals(id, browser.text("tbody a"));
    new Actions(browser.driver()).sendKeys("j", Keys.ENTER).perform();
    browser.awaitText("h1", "Array " + id);
    browser.awaitText("tbody", id + "_[1-500]");
  }

  @Test
  void theKeyboardOpensANodeFromTheGrid() {
    browser.open("#/nodes");
    browser.find(By.cssSelector("[role=listbox] svg"));
    browser.find(By.cssSelector("[role=listbox]")).sendKeys(Keys.HOME);
    browser.awaitText("[role=option]", "n1: ");
    new Actions(browser.driver()).sendKeys(Keys.ENTER).perform();
    browser.awaitText("h1", "n1");
    browser.awaitText(".stats", "Free CPUs");
  }

  @Test
  void anOperatorSeesASingleControllerAndTheWayBack() throws Exception {
    browser.open("#token=" + token("root"));
    browser.awaitText("#viewer", "root");
    browser.click("Controllers");
    browser.awaitText(".stats", "1 of 1");
    browser.click("Migration");
    browser.awaitText(".standing", "Baton runs the cluster");
    browser.awaitText(".steps", "baton handback");
  }

  @Test
  void everyViewLoadsAndFitsAPhone() throws Exception {
    // The migration is only for operators.
    browser.open("#token=" + token("root"));
    browser.awaitText("#viewer", "root");
    browser.resize(390, 800);
    browser.awaitText("header nav", "Queue");
    for (String view : browser.text("header nav a").split("\n", -1)) {
      browser.click(view);
      browser.awaitText("header nav [aria-current]", view);
      browser.await(
          "data in " + view,
          () -> browser.text(".loading").isEmpty() && !browser.text(".card").isEmpty());
      assertFalse(browser.holds("document.documentElement.scrollWidth > innerWidth"), view);
    }
    browser.resize(1360, 900);
  }

  @Test
  void manyTabsDoNotUseUpTheConnections() {
    String first = browser.driver().getWindowHandle();
    for (int tab = 0; tab < MANY_TABS; tab++) {
      browser.driver().switchTo().newWindow(WindowType.TAB);
      browser.open("#/?q=nothing");
      browser.awaitText("#connection", "Live");
      browser.awaitText("main", "No job matches");
    }
    for (String tab : browser.driver().getWindowHandles()) {
      if (!tab.equals(first)) {
        browser.driver().switchTo().window(tab).close();
      }
    }
    browser.driver().switchTo().window(first);
  }

  @Test
  void thePageReportsALostControllerAndRecovers() throws Exception {
    cluster.submit("alice", "-H", "-J", "outage-before", "--wrap", "true");
    browser.open("#/?q=outage");
    browser.awaitText("tbody", "outage-before");
    cluster.killController();
    try {
      browser.awaitText("#connection", "Offline");
      assertTrue(browser.text("tbody").contains("outage-before"));
    } finally {
      cluster.startController();
    }
    browser.awaitText("#connection", "Live");
    cluster.submit("alice", "-H", "-J", "outage-after", "--wrap", "true");
    browser.awaitText("tbody", "outage-after");
    assertEquals(
        List.of(),
        browser.errors().stream().filter(error -> !error.contains("Failed to load")).toList());
  }

  private static void logInByLink(String user, String job) throws Exception {
    browser.open("#token=" + token(user));
    browser.awaitText("#viewer", user);
    assertFalse(browser.holds("location.href.includes('token')"));
    browser.open("#/jobs/" + job);
  }

  private static void confirm(String verb) {
    browser.click(verb + "…");
    browser.awaitText("dialog[open]", verb + " job");
    browser.click(verb + " job");
  }

  /** The JVM may print warnings before the token. */
  private static String token(String user) throws Exception {
    return cluster.as(user, TestCluster.BATON, "token").lines().reduce((a, b) -> b).orElseThrow();
  }

  private static String squeue(String id, String format) throws Exception {
    return cluster.as("root", "squeue", "-h", "-t", "all", "-j", id, "-o", format);
  }
}
