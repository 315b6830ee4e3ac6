package baton.importer;

import baton.importer.state.Fault;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * The documents that jobcomp/elasticsearch has not sent: a count, and as many packed strings. The
 * file is the same in all releases.
 *
 * @param documents JSON, oldest first
 */
public record ElasticsearchState(List<String> documents) {
  public static final String FILE = "elasticsearch_state";

  public ElasticsearchState {
    documents = List.copyOf(documents);
  }

  /** Takes documents up to the first fault, which goes to {@code faults}. */
  public static ElasticsearchState parse(byte[] bytes, List<Fault> faults) {
    WireReader in = new WireReader(Unpooled.wrappedBuffer(bytes));
    List<String> documents = new ArrayList<>();
    long count = in.remaining() < Integer.BYTES ? 0 : in.u32("count");
    for (long i = 0; i < count; i++) {
      int start = in.offset();
      try {
        String document = in.string("document");
        if (document != null && !document.isEmpty()) {
          documents.add(document);
        }
      } catch (WireException damaged) {
        faults.add(new Fault(FILE, start, "a document that is cut off"));
        break;
      }
    }
    return new ElasticsearchState(documents);
  }

  public byte[] bytes() {
    ByteBuf packed = Unpooled.buffer();
    WireWriter out = new WireWriter(packed);
    out.u32("count", documents.size());
    documents.forEach(document -> out.string("document", document));
    return ByteBufUtil.getBytes(packed);
  }
}
