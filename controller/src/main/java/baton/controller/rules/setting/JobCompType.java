package baton.controller.rules.setting;

import java.util.Arrays;
import java.util.Optional;

/** The job completion plugins that Baton has. */
public enum JobCompType {
  FILETXT(false, false),
  SCRIPT(false, false),
  ELASTICSEARCH(true, false),
  KAFKA(true, true),
  MYSQL(false, false),
  LUA(true, false);

  private final boolean sendsScripts;
  private final boolean recordsStarts;

  JobCompType(boolean sendsScripts, boolean recordsStarts) {
    this.sendsScripts = sendsScripts;
    this.recordsStarts = recordsStarts;
  }

  /** As slurm.conf names it, with or without {@code jobcomp/}. */
  static Optional<JobCompType> named(String text) {
    String name = text.trim().replaceFirst("(?i)^jobcomp/", "");
    return Arrays.stream(values()).filter(type -> type.name().equalsIgnoreCase(name)).findFirst();
  }

  /** True if its records can carry the job's script. */
  public boolean sendsScripts() {
    return sendsScripts;
  }

  /** True if it honours JobCompParams=enable_job_start. */
  public boolean recordsStarts() {
    return recordsStarts;
  }
}
