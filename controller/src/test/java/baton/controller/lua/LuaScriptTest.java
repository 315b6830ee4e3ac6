package baton.controller.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real Lua processes. Each start costs half a second, so a test asks one several things. */
class LuaScriptTest implements LuaCallbacks {
  private static final Duration PATIENT = Duration.ofMinutes(2);
  private static final String EVALUATOR =
      "function run(code, ...) return assert((loadstring or load)(code))(...) end\n";

  @TempDir Path directory;
  private final ClusterState state = Fixture.withNodes(1).state();
  private final List<Object> told = new ArrayList<>();
  private LuaScript script;

  @Override
  public ClusterState state() {
    return state;
  }

  @Override
  public Object read(LuaRecord record, String field) {
    return record.key() + "." + field;
  }

  @Override
  public Object answer(String name, List<Object> arguments) {
    told.addAll(arguments);
    return null;
  }

  @BeforeEach
  void create() {
    LuaPlugin plugin =
        new LuaPlugin(
            "site", List.of("run"), "local ask = ... function tell(...) ask('', ...) end");
    Path slurmConf = directory.resolve("slurm.conf");
    LuaHost host = new LuaHost(slurmConf, directory, Optional.empty(), 512, ProcessBuilder::start);
    script = new LuaScript(plugin, host, TimeSource.system());
  }

  @AfterEach
  void close() {
    script.close();
  }

  private void save(String source) throws IOException {
    Files.writeString(directory.resolve("site.lua"), source, ISO_8859_1);
  }

  private LuaOutcome run(String code) {
    return script.call("run", List.of(code), this, PATIENT);
  }

  private List<Object> values(String expressions) {
    told.clear();
    assertEquals(new LuaOutcome.Returned(null), run("tell(" + expressions + ")"));
    return told;
  }

  @ParameterizedTest
  @EnumSource
  void behavesLikeADistributionsLua(LuaVersion version) throws IOException {
    save("\u00ef\u00bb\u00bf#!/usr/bin/lua\r\n-- baton: lua " + version + "\r\n" + EVALUATOR);
    boolean old = version == LuaVersion.V5_1;
    assertEquals(
        List.of("Lua " + version, old ? "254" : "254.0"), values("_VERSION, slurm.NO_VAL8 .. ''"));
    assertEquals(List.of("a\n"), values("io.popen('echo a'):read('*a')"));
    assertEquals(
        List.of(old ? "true" : "3"), values("tostring(select(-1, io.popen('exit 3'):close()))"));
    assertEquals(List.of(old ? "768" : "3"), values("tostring(select(-1, os.execute('exit 3')))"));
    Path copy = directory.resolve("copy");
    run("local p = io.popen('cat >" + copy + "', 'w') p:write('b') io.close(p)");
    assertEquals("b", Files.readString(copy));
    assertEquals(
        List.of(true), values("package.path:find('/usr/share/lua/" + version + "') ~= nil"));

    run("for i = 1, 20 do io.popen('true'):read('*a') end collectgarbage() collectgarbage()");
    assertEquals(
        List.of("1\n"), values("io.popen('cat /proc/$PPID/task/*/children | wc -w'):read('*a')"));

    run("print('1') io.write('s5\\n') io.stdout:flush() os.execute('echo 2; cat')");
    assertEquals(List.of(""), values("io.read('*a')"));

    String bytes = "\0\n\u00e9\udcff"; // the last stands for the byte 255
    told.clear();
    List<Object> arguments =
        List.of("local s, r = ... tell(s, #s + 0.5, r.x)", bytes, new LuaRecord("kind", "key"));
    script.call("run", arguments, this, PATIENT);
    assertEquals(List.of(bytes, 5.5, "key.x"), told);
  }

  @Test
  void keepsTheLastGoodScriptAndRestartsIt() throws IOException {
    assertInstanceOf(LuaOutcome.Unanswered.class, run("return 1"));
    save("count = 10 " + EVALUATOR);
    assertEquals(new LuaOutcome.Returned(11.0), run("count = count + 1 return count"));
    assertEquals(new LuaOutcome.Raised("no"), run("error('no', 0)"));
    save("function other() end");
    assertTrue(script.load(this).orElseThrow().endsWith("missing required function run"));
    assertEquals(new LuaOutcome.Returned(11.0), run("return count"));
    assertInstanceOf(LuaOutcome.Unanswered.class, run("os.exit(0)"));
    assertEquals(new LuaOutcome.Returned(10.0), run("return count"));
    save("count = 200 " + EVALUATOR);
    assertEquals(new LuaOutcome.Returned(200.0), run("return tostring(count)"));
  }

  /** An update of an array makes a call for each of its records. */
  @Test
  void aCallStartsNoThread() throws IOException {
    save(EVALUATOR);
    int calls = 2000;
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long before = threads.getTotalStartedThreadCount();
    for (int i = 0; i < calls; i++) {
      assertEquals(new LuaOutcome.Returned(0.0), run("return 0"));
    }
    long started = threads.getTotalStartedThreadCount() - before;
    assertTrue(started < calls, started + " threads were started");
  }

  @Test
  void boundsTimeAndMemoryOfTheScriptAndItsPrograms() throws Exception {
    save(EVALUATOR);
    assertEquals(List.of("524288\n"), values("io.popen('ulimit -d'):read('*a')"));
    String orphan = (String) values("io.popen('sleep 600 >/dev/null & echo $!'):read('*l')").get(0);
    assertEquals(
        new LuaOutcome.Unanswered("the script ran for more than 1 s"),
        script.call("run", List.of("while true do end"), this, Duration.ofSeconds(1)));
    while (ProcessHandle.of(Long.parseLong(orphan))
        .flatMap(one -> one.info().command())
        .isPresent()) {
      Thread.sleep(20);
    }
    assertEquals(
        new LuaOutcome.Unanswered("the Lua process ended: not enough memory"),
        run("local s = ('x'):rep(2^20) while true do s = s .. s .. s .. s end"));
  }

  /** A script that outlived its program would take the missing output for an answer. */
  @Test
  void aScriptDoesNotGoOnWhenItsProgramsAreKilled() throws IOException {
    save(EVALUATOR);
    String code = "os.execute('for i in $(seq 100); do sleep 600 & done; wait') return 0";
    assertEquals(
        new LuaOutcome.Unanswered("the script ran for more than 2 s"),
        script.call("run", List.of(code), this, Duration.ofSeconds(2)));
  }
}
