package baton.controller.journal;

import baton.controller.fault.Failure;
import baton.controller.fault.Failures;
import baton.controller.journal.wire.AccountingUserCodec;
import baton.controller.journal.wire.AssociationCodec;
import baton.controller.journal.wire.AssociationUsageCodec;
import baton.controller.journal.wire.ClusterConfigCodec;
import baton.controller.journal.wire.ClusterFactsCodec;
import baton.controller.journal.wire.CrontabCodec;
import baton.controller.journal.wire.DbdMessageCodec;
import baton.controller.journal.wire.EffectCodec;
import baton.controller.journal.wire.JobCodec;
import baton.controller.journal.wire.JobCompRecordCodec;
import baton.controller.journal.wire.MachineCodec;
import baton.controller.journal.wire.MachineSettingsCodec;
import baton.controller.journal.wire.NodeCodec;
import baton.controller.journal.wire.PartitionCodec;
import baton.controller.journal.wire.QosCodec;
import baton.controller.journal.wire.QosUsageCodec;
import baton.controller.journal.wire.StepCodec;
import baton.controller.journal.wire.TresKindCodec;
import baton.controller.journal.wire.WckeyCodec;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Crontab;
import baton.controller.model.DbdMessage;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EventTrigger;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.QosUsage;
import baton.controller.model.Reservation;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.TresKind;
import baton.controller.model.Usages;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.rules.job.JobArrays;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The cluster's state in a snapshot, big-endian: u16 {@link Format}, the one that the state says,
 * then records of u8 kind, u32 length and a layout of src/main/schema/model, each table in the
 * order of its keys, and at the end kind 0. What is derived is not written. Equal states give equal
 * bytes.
 */
public final class StateCodec {
  private static final int END = 0;
  private static final int CONFIG = 1;
  private static final int FACTS = 2;
  private static final int JOB = 3;
  private static final int NODE = 4;
  private static final int PARTITION = 5;
  private static final int EFFECT = 6;
  private static final int STEP = 7;
  private static final int CRONTAB = 8;
  private static final int TRES_KIND = 9;
  private static final int ASSOCIATION = 10;
  private static final int QOS = 11;
  private static final int ACCOUNTING_USER = 12;
  private static final int WCKEY = 13;
  private static final int DBD_MESSAGE = 14;
  private static final int ASSOCIATION_USAGE = 15;
  private static final int QOS_USAGE = 16;
  private static final int MACHINE_SETTINGS = 17;
  private static final int MACHINE = 18;

  /**
   * A record of another kind, which is named first, with {@link OverflowedFields}. From format 5
   * on.
   */
  private static final int WITH_MISFITS = 19;

  private static final int JOB_COMP_RECORD = 20;

  private static final int MAX_RECORD_BYTES = 256 << 20;

  private StateCodec() {}

  /**
   * Writes a state, without closing {@code out}.
   *
   * @return the records whose numbers a bug has made larger than their layout allows; they are read
   *     back as they are
   * @throws IllegalStateException if a record cannot be written at all; its message names it
   */
  public static List<Failure> write(ClusterState state, OutputStream out) throws IOException {
    Format format = state.facts().format();
    DataOutputStream data = new DataOutputStream(out);
    data.writeShort((int) format.value());
    RecordWriter records = new RecordWriter(data, format);
    try {
      records.one(CONFIG, "configuration", state.config(), ClusterConfigCodec::encode);
      records.one(FACTS, "facts", facts(state), ClusterFactsCodec::encode);
      records.all(JOB, "job", state.jobs().values(), Job::id, JobCodec::encode);
      records.all(NODE, "node", state.nodes().values(), Node::name, NodeCodec::encode);
      records.all(
          PARTITION,
          "partition",
          state.partitions().values(),
          Partition::name,
          PartitionCodec::encode);
      records.all(EFFECT, "debt", state.effects().values(), Effect::id, EffectCodec::encode);
      records.all(STEP, "step", state.steps().values(), StepKey::of, StepCodec::encode);
      records.all(
          CRONTAB, "crontab of", state.crontabs().values(), Crontab::userId, CrontabCodec::encode);
      add(records, state.accounting());
      records.all(
          DBD_MESSAGE,
          "message to slurmdbd",
          state.dbdMessages().values(),
          DbdMessage::id,
          DbdMessageCodec::encode);
      records.all(
          JOB_COMP_RECORD,
          "job completion record",
          state.jobCompRecords().values(),
          JobCompRecord::id,
          JobCompRecordCodec::encode);
      records.all(
          ASSOCIATION_USAGE,
          "usage of association",
          state.usages().associations().values(),
          AssociationUsage::association,
          AssociationUsageCodec::encode);
      records.all(
          QOS_USAGE,
          "usage of QOS",
          state.usages().qos().values(),
          QosUsage::qos,
          QosUsageCodec::encode);
      Machines machines = state.machines();
      if (!machines.equals(Machines.NONE)) {
        records.one(
            MACHINE_SETTINGS, "machines", machines.settings(), MachineSettingsCodec::encode);
      }
      records.all(
          MACHINE, "machine", machines.byName().values(), Machine::name, MachineCodec::encode);
    } finally {
      records.release();
    }
    data.writeByte(END);
    data.flush();
    return records.misfits();
  }

  private static void add(RecordWriter records, Accounting accounting) throws IOException {
    records.all(TRES_KIND, "TRES", accounting.tres(), TresKind::id, TresKindCodec::encode);
    records.all(
        ASSOCIATION,
        "association",
        accounting.associations().values(),
        Association::id,
        AssociationCodec::encode);
    records.all(QOS, "QOS", accounting.qos().values(), Qos::id, QosCodec::encode);
    records.all(
        ACCOUNTING_USER,
        "user",
        accounting.users().values(),
        AccountingUser::name,
        AccountingUserCodec::encode);
    records.all(WCKEY, "WCKey", accounting.wckeys().values(), Wckey::id, WckeyCodec::encode);
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException when the bytes are not a state
   */
  public static ClusterState read(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    Format format = format(data.readUnsignedShort());
    Tables tables = new Tables();
    for (int kind = data.readUnsignedByte(); kind != END; kind = data.readUnsignedByte()) {
      int length = data.readInt();
      if (length < 0 || length > MAX_RECORD_BYTES) {
        throw new IOException(
            "invalid record length: " + Integer.toUnsignedString(length) + " bytes");
      }
      byte[] bytes = data.readNBytes(length);
      if (bytes.length < length) {
        throw new IOException("a record is truncated");
      }
      try {
        ByteBuf content = Unpooled.wrappedBuffer(bytes);
        WireReader from = new WireReader(content).ofOwnRecords();
        int layout = kind;
        if (kind == WITH_MISFITS) {
          layout = from.u8("kind");
          from = OverflowedFields.read(content, from).ofOwnRecords();
        }
        tables.add(layout, from, format);
        from.expectEnd("record");
      } catch (WireException malformed) {
        throw new IOException("malformed record of kind " + kind, malformed);
      }
    }
    return tables.toState();
  }

  /** Reservations and triggers have their place among the scalars, and nowhere else. */
  private static ClusterFacts facts(ClusterState state) {
    return state.facts().toBuilder()
        .reservations(List.copyOf(state.reservations().values()))
        .triggers(List.copyOf(state.triggers().values()))
        .build();
  }

  private static Format format(int number) throws IOException {
    try {
      return Format.of(number);
    } catch (IllegalArgumentException unknown) {
      throw new IOException(unknown.getMessage(), unknown);
    }
  }

  /** Collects the records of a snapshot. */
  private static final class Tables {
    private ClusterConfig config;
    private ClusterFacts facts;
    private final Map<JobId, Job> jobs = new TreeMap<>();
    private final Map<JobId, JobRequest> arrays = new HashMap<>();
    private final Map<NodeName, Node> nodes = new TreeMap<>();
    private final Map<PartitionName, Partition> partitions = new TreeMap<>();
    private final Map<EffectId, Effect> effects = new TreeMap<>();
    private final Map<StepKey, Step> steps = new TreeMap<>();
    private final Map<Uid, Crontab> crontabs = new TreeMap<>();
    private final List<TresKind> tres = new ArrayList<>();
    private Accounting accounting = Accounting.NONE;
    private final Map<DbdMessageId, DbdMessage> dbdMessages = new TreeMap<>();
    private final Map<JobCompId, JobCompRecord> jobCompRecords = new TreeMap<>();
    private Usages usages = Usages.NONE;
    private MachineSettings machineSettings = MachineSettings.DEFAULT;
    private final Map<MachineName, Machine> machines = new TreeMap<>();

    void add(int kind, WireReader from, Format format) throws IOException {
      switch (kind) {
        case CONFIG -> config = ClusterConfigCodec.decode(from, format);
        case FACTS -> facts = ClusterFactsCodec.decode(from, format);
        case JOB -> {
          Job job = shared(JobCodec.decode(from, format));
          jobs.put(job.id(), job);
        }
        case NODE -> {
          Node node = NodeCodec.decode(from, format);
          nodes.put(node.name(), node);
        }
        case PARTITION -> {
          Partition partition = PartitionCodec.decode(from, format);
          partitions.put(partition.name(), partition);
        }
        case EFFECT -> {
          Effect effect = EffectCodec.decode(from, format);
          effects.put(effect.id(), effect);
        }
        case STEP -> {
          Step step = StepCodec.decode(from, format);
          steps.put(StepKey.of(step), step);
        }
        case CRONTAB -> {
          Crontab crontab = CrontabCodec.decode(from, format);
          crontabs.put(crontab.userId(), crontab);
        }
        case TRES_KIND -> tres.add(TresKindCodec.decode(from, format));
        case ASSOCIATION -> accounting = accounting.with(AssociationCodec.decode(from, format));
        case QOS -> accounting = accounting.with(QosCodec.decode(from, format));
        case ACCOUNTING_USER ->
            accounting = accounting.with(AccountingUserCodec.decode(from, format));
        case WCKEY -> accounting = accounting.with(WckeyCodec.decode(from, format));
        case DBD_MESSAGE -> {
          DbdMessage message = DbdMessageCodec.decode(from, format);
          dbdMessages.put(message.id(), message);
        }
        case JOB_COMP_RECORD -> {
          JobCompRecord record = JobCompRecordCodec.decode(from, format);
          jobCompRecords.put(record.id(), record);
        }
        case ASSOCIATION_USAGE -> usages = usages.with(AssociationUsageCodec.decode(from, format));
        case QOS_USAGE -> usages = usages.with(QosUsageCodec.decode(from, format));
        case MACHINE_SETTINGS -> machineSettings = MachineSettingsCodec.decode(from, format);
        case MACHINE -> {
          Machine machine = MachineCodec.decode(from, format);
          machines.put(machine.name(), machine);
        }
        default -> throw new IOException("unknown record kind " + kind);
      }
    }

    /** Tasks share the long texts of their array in memory, and a snapshot repeats them in each. */
    private Job shared(Job job) {
      if (!JobArrays.isPart(job)) {
        return job;
      }
      JobRequest own = job.request();
      JobRequest known = arrays.getOrDefault(job.arrayJobId(), own);
      JobRequest request =
          own.equals(known)
              ? known
              : own.toBuilder()
                  .arguments(same(own.arguments(), known.arguments()))
                  .spankEnvironment(same(own.spankEnvironment(), known.spankEnvironment()))
                  .submitLine(same(own.submitLine(), known.submitLine()))
                  .cpuBind(same(own.cpuBind(), known.cpuBind()))
                  .memoryBind(same(own.memoryBind(), known.memoryBind()))
                  .build();
      arrays.put(job.arrayJobId(), request);
      return job.toBuilder().request(request).build();
    }

    private static <T> T same(T own, T known) {
      return Objects.equals(own, known) ? known : own;
    }

    ClusterState toState() throws IOException {
      if (config == null || facts == null) {
        throw new IOException("a state without configuration or facts");
      }
      return ClusterState.builder()
          .config(config)
          .facts(facts.toBuilder().reservations(List.of()).triggers(List.of()).build())
          .reservations(OrderedTable.of(facts.reservations(), Reservation::name))
          .triggers(OrderedTable.of(facts.triggers(), EventTrigger::id))
          .jobs(SortedTable.copyOf(jobs))
          .nodes(SortedTable.copyOf(nodes))
          .partitions(SortedTable.copyOf(partitions))
          .effects(SortedTable.copyOf(effects))
          .steps(SortedTable.copyOf(steps))
          .crontabs(SortedTable.copyOf(crontabs))
          .accounting(accounting.withTres(tres))
          .dbdMessages(SortedTable.copyOf(dbdMessages))
          .jobCompRecords(SortedTable.copyOf(jobCompRecords))
          .usages(usages)
          .machines(new Machines(machineSettings, SortedTable.copyOf(machines)))
          .build();
    }
  }

  /** Encodes one record after the other through one buffer. */
  private static final class RecordWriter {
    private final DataOutputStream data;
    private final Format format;
    private final ByteBuf buffer = Unpooled.buffer(4096);
    private final ByteBuf before = Unpooled.buffer(64);
    private final Failures misfits = new Failures();

    RecordWriter(DataOutputStream data, Format format) {
      this.data = data;
      this.format = format;
    }

    <T> void one(int kind, String what, T record, Layout<T> layout) throws IOException {
      all(kind, what, List.of(record), same -> "of the cluster", layout);
    }

    /**
     * Writes records of one kind.
     *
     * @param what with the id it names a record
     */
    <T> void all(
        int kind, String what, Iterable<T> records, Function<? super T, ?> id, Layout<T> layout)
        throws IOException {
      for (T record : records) {
        buffer.clear();
        try {
          layout.encode(record, new WireWriter(buffer), format);
        } catch (RuntimeException cause) {
          keep(kind, what, record, id, layout, cause);
          continue;
        }
        data.writeByte(kind);
        data.writeInt(buffer.readableBytes());
        buffer.readBytes(data, buffer.readableBytes());
      }
    }

    /** Members with an earlier format know no such records. */
    private <T> void keep(
        int kind,
        String what,
        T record,
        Function<? super T, ?> id,
        Layout<T> layout,
        RuntimeException cause)
        throws IOException {
      String task = "writing " + what;
      String failure = task + " " + id.apply(record) + " failed";
      if (!format.atLeast(Format.V5)) {
        throw new IllegalStateException(failure, cause);
      }
      buffer.clear();
      before.clear();
      OverflowedFields.Writer whole = new OverflowedFields.Writer(buffer);
      try {
        layout.encode(record, whole, format);
      } catch (RuntimeException hopeless) {
        throw new IllegalStateException(failure, hopeless);
      }
      misfits.add(task, id.apply(record), null, cause);
      WireWriter head = new WireWriter(before);
      head.u8("kind", kind);
      whole.misfits().write(head);
      data.writeByte(WITH_MISFITS);
      data.writeInt(before.readableBytes() + buffer.readableBytes());
      before.readBytes(data, before.readableBytes());
      buffer.readBytes(data, buffer.readableBytes());
    }

    List<Failure> misfits() {
      return misfits.all();
    }

    void release() {
      buffer.release();
      before.release();
    }
  }

  /** Writes one value. */
  @FunctionalInterface
  private interface Layout<T> {
    void encode(T value, WireWriter out, Format format);
  }
}
