package baton.importer.state;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
    ByteBuffer in = ByteBuffer.wrap(bytes);
    List<String> documents = new ArrayList<>();
    long count = in.remaining() < Integer.BYTES ? 0 : Integer.toUnsignedLong(in.getInt());
    for (long i = 0; i < count; i++) {
      int start = in.position();
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining()) {
        faults.add(new Fault(FILE, start, "a document that is cut off"));
        break;
      }
      if (length > 1) {
        documents.add(new String(bytes, in.position(), length - 1, StandardCharsets.UTF_8));
      }
      in.position(in.position() + length);
    }
    return new ElasticsearchState(documents);
  }

  public byte[] bytes() {
    List<byte[]> texts =
        documents.stream().map(one -> (one + '\0').getBytes(StandardCharsets.UTF_8)).toList();
    long size = Integer.BYTES + texts.stream().mapToLong(one -> Integer.BYTES + one.length).sum();
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size)).putInt(texts.size());
    texts.forEach(text -> out.putInt(text.length).put(text));
    return out.array();
  }
}
