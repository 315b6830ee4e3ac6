package baton.controller.rpc.submit.lua;

import baton.controller.fault.Failures;
import baton.controller.lua.AssignedValue;
import baton.controller.lua.JobRec;
import baton.controller.lua.LuaCallbacks;
import baton.controller.lua.LuaError;
import baton.controller.lua.LuaLog;
import baton.controller.lua.LuaRecord;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.ReservationName;
import baton.controller.query.PartitionAnswers;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.partition.PartitionLimits;
import baton.protocol.message.JobDescription;
import baton.protocol.message.PartitionInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** One call of job_submit.lua: answers the script, and collects its changes and messages. */
final class ScriptCall implements LuaCallbacks {
  private static final String PARTITION = "partition";
  private static final String RESERVATION = "reservation";
  private static final String JOB = "job_rec";
  private static final LuaRecord JOB_DESC = new LuaRecord("job_desc", "");
  static final LuaRecord ENVIRONMENT = new LuaRecord("environment", "");

  private static final int MOST_MESSAGE_BYTES = 64 << 10;
  private static final long MOST_ADDED_ENVIRONMENT_BYTES = 8 << 20;

  private final PluginCall call;
  private final Job modified;
  private final Lookups lookups;
  private final LuaLog log;
  private final Instant now;
  private final Release release;
  private final JobDesc description;
  private final Set<String> listed = new HashSet<>();
  private final Map<String, PartitionInfo> partitions = new HashMap<>();
  private JobRec lastJob;
  private String message;
  private long addedEnvironmentBytes;

  /**
   * @param modified the job to update; null for a submission
   */
  ScriptCall(PluginCall call, Job modified, Lookups lookups, LuaLog log, Instant now) {
    this.call = call;
    this.modified = modified;
    this.lookups = lookups;
    this.log = log;
    this.now = now;
    this.release = EmulatedRelease.of(call.state().config());
    this.description = new JobDesc(call, lookups);
  }

  /** For loading a script outside a request. */
  static ScriptCall withoutJob(ClusterState state, Lookups lookups, LuaLog log, Instant now) {
    return new ScriptCall(
        new PluginCall(JobDescription.DEFAULT, Uid.ROOT, state), null, lookups, log, now);
  }

  List<Object> arguments() {
    double caller = (double) call.caller().value();
    return modified == null
        ? List.of(JOB_DESC, partitionsFor(call.job().userId(), call.job().groupId()), caller)
        : List.of(
            JOB_DESC,
            recordOf(modified),
            partitionsFor(modified.request().userId(), modified.request().groupId()),
            caller);
  }

  JobDescription job() {
    return description.job();
  }

  /** The lines for the user; null for none. */
  String message() {
    return message;
  }

  private Map<String, LuaRecord> partitionsFor(Uid owner, Gid group) {
    return byKey(
        state().partitions().values().stream()
            .filter(partition -> PartitionLimits.mayUse(partition, call.caller(), owner, group))
            .map(partition -> new LuaRecord(PARTITION, partition.name().value())));
  }

  private static LuaRecord recordOf(Job job) {
    return new LuaRecord(JOB, Long.toString(job.id().value()));
  }

  private static Map<String, LuaRecord> byKey(Stream<LuaRecord> records) {
    Map<String, LuaRecord> table = new LinkedHashMap<>();
    records.forEach(record -> table.put(record.key(), record));
    return table;
  }

  @Override
  public ClusterState state() {
    return call.state();
  }

  /** A script may keep a record from an earlier call. If that is gone, its fields are nil. */
  @Override
  public Object read(LuaRecord record, String field) {
    return switch (record.kind()) {
      case PARTITION -> partitionField(record.key(), field);
      case RESERVATION -> reservationField(record.key(), field);
      case JOB -> jobField(JobId.of(Long.parseLong(record.key())), field);
      default ->
          record.equals(ENVIRONMENT)
              ? description.variable(field)
              : JobDescFields.READABLE.read(description, field, release);
    };
  }

  private Object partitionField(String name, String field) {
    if (partitions.isEmpty()) {
      PartitionAnswers.all(state(), root(), new Failures())
          .partitions()
          .forEach(shown -> partitions.put(shown.name(), shown));
    }
    PartitionInfo shown = partitions.get(name);
    return shown == null ? null : ClusterFields.PARTITION.read(shown, field, release);
  }

  private Object reservationField(String name, String field) {
    return state()
        .reservations()
        .get(ReservationName.of(name))
        .map(stored ->
            new ClusterFields.Reserved(
                state(), stored, ReservationAnswers.of(state(), stored, root())))
        .map(reserved -> ClusterFields.RESERVATION.read(reserved, field, release))
        .orElse(null);
  }

  private Object jobField(JobId id, String field) {
    if (lastJob == null || !lastJob.job().id().equals(id)) {
      boolean isModified = modified != null && modified.id().equals(id);
      Job job = isModified ? modified : state().jobs().get(id).orElse(null);
      if (job == null) {
        return null;
      }
      lastJob = new JobRec(state(), job, now, () -> lookups.batchScript().apply(job));
    }
    return JobRec.FIELDS.read(lastJob, field, release);
  }

  private Requester root() {
    return JobRec.asRoot(state(), now);
  }

  @Override
  public boolean write(LuaRecord record, String field, AssignedValue value) {
    if (record.equals(ENVIRONMENT)) {
      setVariable(field, value);
    } else if (!record.equals(JOB_DESC)) {
      return false;
    } else if (JobDescFields.isWritable(field, release)) {
      description.replace(JobDescFields.with(job(), field, value, release));
    } else {
      log.error("job_desc." + field + " cannot be assigned");
    }
    return true;
  }

  private void setVariable(String name, AssignedValue value) {
    if (job().environment().isEmpty()) {
      log.info("only batch jobs have a job_desc.environment");
      return;
    }
    addedEnvironmentBytes += name.length() + value.text().length();
    if (addedEnvironmentBytes > MOST_ADDED_ENVIRONMENT_BYTES || name.indexOf('\0') >= 0) {
      throw new LuaError("job_desc.environment: too large, or a name with a NUL");
    }
    description.setVariable(name, value.text());
  }

  /** A list that this call has already sent is answered with null. */
  @Override
  public Object answer(String name, List<Object> arguments) {
    if (name.equals("user_msg")) {
      tell(((String) arguments.get(0)).split("\0", 2)[0]);
      return null;
    }
    if (!listed.add(name)) {
      return null;
    }
    return byKey(
        name.equals("jobs")
            ? state().jobs().values().stream().map(ScriptCall::recordOf)
            : state().reservations().values().stream()
                .map(reservation -> new LuaRecord(RESERVATION, reservation.name().value())));
  }

  private void tell(String line) {
    String all = message == null ? line : message + "\n" + line;
    message = all.substring(0, Math.min(all.length(), MOST_MESSAGE_BYTES));
  }
}
