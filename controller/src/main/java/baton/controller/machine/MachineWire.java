package baton.controller.machine;

import baton.controller.journal.wire.MachineListCodec;
import baton.controller.journal.wire.MachineOrdersCodec;
import baton.controller.journal.wire.MachineReportCodec;
import baton.controller.model.Format;
import baton.controller.model.machine.MachineList;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineReport;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * Encodes values as text for the control endpoint. Each uses a log format and carries its number,
 * so agents and controllers can run different versions.
 */
public final class MachineWire {
  /** What machines ask. */
  public static final String JOIN = "machine-join";

  public static final String REPORT = "machine-report";

  /** What administrators ask. */
  public static final String ADD = "machines-add";

  public static final String ROLES_OF = "machines-roles";
  public static final String REMOVE = "machines-remove";
  public static final String ACCEPT_HARDWARE = "machines-accept-hardware";
  public static final String SET = "machines-set";
  public static final String SET_FILE = "machines-set-file";
  public static final String STATUS = "machines-status";
  public static final String ROTATE = "machines-rotate";

  /** Names of fields. */
  public static final String FORMAT = "format";

  public static final String BODY = "body";
  public static final String NAME = "name";
  public static final String ROLES = "roles";
  public static final String TOKEN = "machine-token";
  public static final String IDENTITY = "identity";
  public static final String SEALING = "sealing";

  /** The fingerprint of the controllers' authority: that an agent knows, or is to know. */
  public static final String AUTHORITY = "authority";

  /** In a refusal: it may be otherwise in a minute. */
  public static final String MAY_PASS = "may-pass";

  /** Do it although Kubernetes may lose its data. */
  public static final String FORCE = "force";

  /** No roles were named: a known machine keeps its own. */
  public static final String KEEP_ROLES = "keep-roles";

  public static final String VALID_SECONDS = "valid-seconds";
  public static final String MEMORY = "allocates-memory";
  public static final String WARNING = "warning";
  public static final String SLURMCTLD_PORT = "slurmctld-port";
  public static final String K3S_TOKEN = "k3s-token";
  public static final String REPLACE = "replace";
  public static final String WITHOUT_SILENT = "without-silent";
  public static final String AFTER = "after";
  public static final String KEYS = "keys";
  public static final String LINGER = "linger";
  public static final String CLUSTER = "cluster";
  public static final String MESH = "mesh";
  public static final String MESH6 = "mesh6";
  public static final String PORT = "port";
  public static final String SOURCE = "source";
  public static final String SLURM_CONF = "slurm-conf";
  public static final String MUNGE_KEY = "munge-key";
  public static final String K3S_VERSION = "k3s-version";
  public static final String K3S_FOLLOWS = "k3s-follows-leader";
  public static final String K3S_DATASTORE = "k3s-datastore";
  public static final String K3S_EXCLUSIVE = "k3s-exclusive";

  /** The name of the check of K3s, and how its detail begins on a server that is ready. */
  public static final String K3S_CHECK = "k3s";

  public static final String K3S_SERVING = "server ";

  /** Follows the version of a K3s that waits for its turn to load a new configuration. */
  public static final String K3S_RESTART_DUE = " (restart due)";

  /** The check of the server that looks after Kubernetes' nodes and lists their pods. */
  public static final String K3S_NODES_CHECK = "k3s nodes";

  /** The check that an agent reports while slurmd waits for a reload. */
  public static final String RELOAD_CHECK = "slurmd reload";

  /** The first format that knows machines. */
  public static final Format FIRST = Format.V4;

  private MachineWire() {}

  public static String encode(MachineReport report, Format format) {
    return text(to -> MachineReportCodec.encode(report, to, format));
  }

  public static String encode(MachineOrders orders, Format format) {
    return text(to -> MachineOrdersCodec.encode(orders, to, format));
  }

  public static String encode(MachineList list, Format format) {
    return text(to -> MachineListCodec.encode(list, to, format));
  }

  public static MachineReport report(String text, Format format) throws IOException {
    return value(text, from -> MachineReportCodec.decode(from, format));
  }

  public static MachineOrders orders(String text, Format format) throws IOException {
    return value(text, from -> MachineOrdersCodec.decode(from, format));
  }

  public static MachineList list(String text, Format format) throws IOException {
    return value(text, from -> MachineListCodec.decode(from, format));
  }

  /**
   * The format that somebody speaks.
   *
   * @throws IOException when it is none that this version knows
   */
  public static Format format(String number) throws IOException {
    try {
      return Format.of(Long.parseLong(number));
    } catch (IllegalArgumentException unknown) {
      throw new IOException(
          "the peer uses format " + number + ", which this version does not support", unknown);
    }
  }

  private static String text(Consumer<WireWriter> writes) {
    ByteBuf buffer = Unpooled.buffer();
    writes.accept(new WireWriter(buffer));
    byte[] bytes = new byte[buffer.readableBytes()];
    buffer.readBytes(bytes);
    return Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Reads a value. */
  private interface Reading<T> {
    T from(WireReader in) throws WireException;
  }

  private static <T> T value(String text, Reading<T> reading) throws IOException {
    try {
      WireReader in = new WireReader(Unpooled.wrappedBuffer(Base64.getDecoder().decode(text)));
      T value = reading.from(in);
      in.expectEnd("value");
      return value;
    } catch (WireException | IllegalArgumentException malformed) {
      throw new IOException("cannot decode the message: " + malformed.getMessage(), malformed);
    }
  }
}
