package baton.controller.rules.jobcomp;

import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.Sluid;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;

/**
 * The columns of jobcomp/mysql's table in their order, and what a record puts into each.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/jobcomp/mysql.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions hold no state
public enum MysqlColumn {
  JOBID("int not null", done -> done.job().id().value()),
  UID("int unsigned not null", done -> done.request().userId().value()),
  USER_NAME("tinytext not null", done -> name(done.userName())),
  GID("int unsigned not null", done -> done.request().groupId().value()),
  GROUP_NAME("tinytext not null", done -> name(done.groupName())),
  NAME("tinytext not null", MysqlColumn::jobName),
  STATE("int unsigned not null", MysqlColumn::state),
  PARTITION("tinytext not null", done -> Objects.toString(done.record().partition(), "(null)")),
  TIMELIMIT("tinytext not null", CompletedJob::timeLimit),
  STARTTIME("int unsigned default 0 not null", done -> seconds(done.record().startTime())),
  ENDTIME("int unsigned default 0 not null", done -> seconds(done.record().endTime())),
  NODELIST("text", done -> done.record().nodes()),
  NODECNT("int unsigned not null", done -> done.record().nodeCount()),
  PROC_CNT("int unsigned not null", done -> done.record().totalCpus()),
  CONNECT_TYPE("tinytext"),
  REBOOT("tinytext"),
  ROTATE("tinytext"),
  MAXPROCS("int unsigned default 0 not null", MysqlColumn::maxCpus),
  GEOMETRY("tinytext"),
  START("tinytext"),
  BLOCKID("tinytext"),
  SLUID("tinytext", done -> done.record().sluid().text()),
  ORIGINAL_SLUID("tinytext", done -> text(done.job().sluid()));

  /** The primary key. A record that is delivered again replaces its own row. */
  public static final List<MysqlColumn> KEY = List.of(JOBID, STARTTIME, ENDTIME);

  private final String definition;
  private final Function<CompletedJob, Object> value;

  /** One that only Blue Gene systems filled. sacct still selects it. */
  MysqlColumn(String definition) {
    this(definition, done -> null);
  }

  MysqlColumn(String definition, Function<CompletedJob, Object> value) {
    this.definition = definition;
    this.value = value;
  }

  /** Those of a release. */
  public static List<MysqlColumn> of(Release release) {
    boolean hasSluids = Behaviour.JOB_COMP_HAS_SLUIDS.in(release);
    return Arrays.stream(values())
        .filter(column -> hasSluids || (column != SLUID && column != ORIGINAL_SLUID))
        .toList();
  }

  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Its type and default in SQL. */
  public String definition() {
    return definition;
  }

  /** A text, a number, or null. */
  public Object valueOf(CompletedJob completed) {
    return value.apply(completed);
  }

  private static String name(String known) {
    return Objects.requireNonNullElse(known, "nobody");
  }

  private static String jobName(CompletedJob done) {
    String name = done.request().name();
    return name == null || name.isEmpty() ? "allocation" : name;
  }

  private static long state(CompletedJob done) {
    return done.record().resized() ? JobFlag.RESIZING.bit() : done.record().state().value();
  }

  private static long maxCpus(CompletedJob done) {
    return done.request().maxCpus() == NoVal.NO_VAL ? 0 : done.request().maxCpus();
  }

  private static long seconds(Instant time) {
    return time == null ? 0 : time.getEpochSecond();
  }

  private static String text(Sluid sluid) {
    return sluid.isNone() ? null : sluid.text();
  }
}
