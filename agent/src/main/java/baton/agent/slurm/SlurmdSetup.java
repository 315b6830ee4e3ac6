package baton.agent.slurm;

import baton.controller.model.machine.MachineName;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** How slurmd is started, and when it must be started again. Pure. */
final class SlurmdSetup {
  private static final String EXEC_START = "ExecStart=";
  private static final Pattern STARTUP_KEY =
      Pattern.compile(
          "(?i)^([^#]*\\s)?(GresTypes|PluginDir|(CoreSpec|Task)Plugin|SlurmUser|Port"
              + "|(Select|Auth|Cred|Proctrack|Switch|JobContainer|Namespace|JobAcctGather)Type"
              + "|TopologyPlugin|NodeFeaturesPlugins|Slurmd(Port|SpoolDir|User))\\s*=");

  private SlurmdSetup() {}

  /**
   * A drop-in that adds the controllers to the unit's own command line. That has the options which
   * its Type needs, and the site's.
   *
   * @param unit the output of {@code systemctl cat slurmd}
   * @param ownFile where the drop-in is
   */
  static String dropIn(String unit, String ownFile, String servers) {
    String command = "/usr/sbin/slurmd -D";
    boolean isOwn = false;
    for (String line : unit.replace("\\\n", " ").lines().map(String::strip).toList()) {
      if (line.startsWith("# /")) {
        isOwn = line.equals("# " + ownFile);
      } else if (!isOwn && line.startsWith(EXEC_START) && !line.equals(EXEC_START)) {
        command = line.substring(EXEC_START.length());
      }
    }
    return "[Unit]\nConditionPathExists=\n[Service]\nExecStart=\nExecStart="
        + command
        + " --conf-server "
        + servers
        + "\n";
  }

  /** The lines of slurm.conf that a reload does not take in full, as one line. */
  static String readAtStart(String slurmConf, MachineName node) {
    return slurmConf
        .lines()
        .map(String::strip)
        .filter(line ->
            STARTUP_KEY.matcher(line).find()
                || line.startsWith(SlurmFiles.HELPERS_DIGEST)
                || line.startsWith("NodeName=" + node + " "))
        .collect(Collectors.joining(" "));
  }
}
