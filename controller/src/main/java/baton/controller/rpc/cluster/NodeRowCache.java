package baton.controller.rpc.cluster;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.protocol.buffer.WireWriter;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import baton.protocol.wire.NodeInfoCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes RESPONSE_NODE_INFO from the rows of the previous answer. A busy cluster has a new state
 * for every sinfo, but few of its nodes have changed. Bounded. Any thread.
 */
public final class NodeRowCache {
  private static final int MOST_TABLES = 8;

  /** Least recently used first. Guarded by this. */
  private final Map<Kind, Table> tables = new LinkedHashMap<>();

  /** To whom a node looks the same. */
  private record Kind(Release release, int showFlags) {}

  private record Row(NodeAnswers.Source source, Bytes bytes) {}

  /** Rows by place; null where none was sent. */
  private record Table(NodeAnswers.Shared shared, List<Row> rows) {}

  /** The same bytes as {@link NodeAnswers#all} would give. */
  public EncodedBody encode(ClusterState state, Requester requester, Failures failures) {
    Kind kind = new Kind(requester.release(), requester.showFlags());
    NodeAnswers.Shared shared = NodeAnswers.Shared.of(state);
    Row[] kept = Arrays.copyOf(previous(kind, shared).toArray(Row[]::new), state.order().size());
    NodeAnswers.Rows rows = new NodeAnswers.Rows(state, requester, failures);
    BitSet sent = rows.sent();

    ByteBuf buffer = Unpooled.buffer();
    WireWriter out = new WireWriter(buffer);
    out.u32("recordCount", kept.length);
    out.i64("lastUpdate", requester.asOf().getEpochSecond());
    if (!Behaviour.NODE_TABLE_HAS_BLANKS.in(requester.release())) {
      out.bitString("hiddenNodes", rows.hidden(sent));
    }
    List<Bytes> parts = new ArrayList<>(kept.length + 1);
    parts.add(drain(buffer));
    for (int place = sent.nextSetBit(0); place >= 0; place = sent.nextSetBit(place + 1)) {
      NodeAnswers.Source source = rows.source(place);
      if (kept[place] == null || !kept[place].source().equals(source)) {
        NodeInfoCodec.encode(rows.info(place), out, requester.release());
        kept[place] = new Row(source, drain(buffer));
      }
      parts.add(kept[place].bytes());
    }
    keep(kind, new Table(shared, Arrays.asList(kept)));
    return new EncodedBody(parts);
  }

  private static Bytes drain(ByteBuf buffer) {
    Bytes written = Bytes.owning(ByteBufUtil.getBytes(buffer));
    buffer.clear();
    return written;
  }

  private synchronized List<Row> previous(Kind kind, NodeAnswers.Shared shared) {
    Table table = tables.get(kind);
    return table != null && table.shared().equals(shared) ? table.rows() : List.of();
  }

  private synchronized void keep(Kind kind, Table table) {
    tables.remove(kind);
    tables.put(kind, table);
    if (tables.size() > MOST_TABLES) {
      tables.remove(tables.keySet().iterator().next());
    }
  }
}
