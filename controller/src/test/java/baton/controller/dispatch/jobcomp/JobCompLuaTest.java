package baton.controller.dispatch.jobcomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.clock.TimeSource;
import baton.controller.lua.LuaHost;
import baton.controller.model.Parameter;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jobcomp/lua with a real Lua process; bin/e2e/jobcomp-plugins compares all fields. */
class JobCompLuaTest {
  private static final String SCRIPT =
      """
      function slurm_jobcomp_log_record(job)
        if job.name == "raises" then error("no") end
        if job.name == "refuses" then return slurm.ERROR end
        if job.name == "dies" then os.exit(1) end
        local out = io.open("OUT", "a")
        out:write(string.format("%s %d %d %s\\n", job.name, job.job_state, job.exit_code, job.nodes))
        out:close()
        return slurm.SUCCESS
      end
      """;

  @TempDir Path directory;

  @Test
  void recordsWaitForTheScriptAndAFailedCallCostsOnlyItsOwn() throws Exception {
    Fixture cluster = Fixture.withNodes(1);
    Parameter type = Parameter.builder().name("JobCompType").value("jobcomp/lua").build();
    cluster.configure(config -> config.parameters(List.of(type)));
    for (String name : List.of("first", "raises", "refuses", "dies", "last")) {
      JobId id = cluster.accepted(Fixture.batch().name(name));
      cluster.schedule();
      cluster.sendLaunch(id);
      cluster.end(id, 3 << 8);
    }
    Path out = directory.resolve("out");
    LuaHost host = LuaHost.of(directory.resolve("slurm.conf"), directory, ProcessBuilder::start);
    List<Integer> refused = new ArrayList<>();
    try (LuaSink sink =
        new LuaSink(host, cluster::state, TimeSource.system(), LuaSink.CALL_LIMIT)) {
      assertThrows(IOException.class, sink::open);
      Files.writeString(directory.resolve("jobcomp.lua"), SCRIPT.replace("OUT", out.toString()));
      sink.open();
      for (var record : cluster.state().jobCompRecords().values()) {
        refused.add(sink.deliver(List.of(new CompletedJob(record, "a", "b", null)), () -> true));
      }
    }
    assertEquals(List.of(0, 1, 1, 1, 0), refused);
    assertEquals(List.of("first 32773 768 n1", "last 32773 768 n1"), Files.readAllLines(out));
  }
}
